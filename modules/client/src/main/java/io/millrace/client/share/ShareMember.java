package io.millrace.client.share;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.read.Wakeup;
import io.millrace.metadata.image.Topic;
import io.millrace.model.RetryDelay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The member of a share group that stands for all workers of one user at this node that receive from the same
/// topics. It holds no records. It makes the group exist, and keeps its offsets from being reset.
///
/// One thread sends the heartbeats ([#run]); the threads of requests use the rest.
final class ShareMember {

    private static final Logger LOG = LoggerFactory.getLogger(ShareMember.class);

    private static final int JOINING = 0;
    private static final int LEAVING = -1;

    /// Between heartbeats while partitions are missing in the assignment. After a failure the pause is the
    /// longest.
    private static final RetryDelay PAUSE = new RetryDelay(10, 1_000);

    /// For how long a request waits for the first partitions of its topics; then it fails. Longer than an idle
    /// member stays in its group at the source of a link.
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(25);

    /// @param userGroups logins of one user with different groups have different permissions, so they share no
    ///     member
    record Key(String user, Set<String> userGroups, String group, Set<String> topics) {}

    private final Key key;
    private final String id = Uuid.randomUuid().toString();
    private final CoordinatorRequests coordinator;
    private final Wakeup nextHeartbeat = new Wakeup();
    private final AtomicInteger turns = new AtomicInteger();

    /// Until when the user has to pause because of a quota, by node.
    private final Map<Integer, Long> pausedUntilNs = new ConcurrentHashMap<>();

    /// That of a recent request. Written by requests, read by the thread of the heartbeats.
    private volatile KafkaSession kafka;

    /// This and the following are written under the lock, on which requests wait for a change.
    private volatile Assignment assignment = Assignment.NONE;

    /// Why the member has ended; null while it lives.
    private volatile @Nullable Failure end;

    /// This and the following belong to the thread of the heartbeats.
    private int epoch = JOINING;

    private Duration interval = Duration.ofMillis(PAUSE.maxMs());

    ShareMember(Key key, KafkaSession kafka) {
        this.key = key;
        this.kafka = kafka;
        this.coordinator = new CoordinatorRequests(key.group());
    }

    /// Joins the group, sends heartbeats for as long as the member is needed, and leaves.
    ///
    /// @throws ClientException when the group refuses the member
    void run(BooleanSupplier isNeeded) throws ClientException, InterruptedException {
        int pauses = 0;
        while (end == null && isNeeded.getAsBoolean()) {
            heartbeat();
            if (epoch != JOINING && hasAllPartitions()) {
                pauses = 0;
                nextHeartbeat.await(interval);
            } else {
                Thread.sleep(PAUSE.afterMs(++pauses));
            }
        }
        leave();
    }

    /// Workers get their messages without a coordinator, so a failure that may pass ends nothing.
    private void heartbeat() throws ClientException, InterruptedException {
        try {
            onResponse(send(epoch));
        } catch (IOException e) {
            if (e instanceof ClientException refusal && !refusal.failure().isTemporary()) throw explained(refusal);
            LOG.debug("a heartbeat of member {} of share group {} failed", id, key.group(), e);
            interval = Duration.ofMillis(PAUSE.maxMs());
        }
    }

    /// The search for the coordinator does not say which right is missing.
    private ClientException explained(ClientException refusal) throws InterruptedException {
        return refusal.failure() instanceof Failure.Refused(var code, var _, var _, var _)
                        && code == Errors.GROUP_AUTHORIZATION_FAILED
                ? refusal(code, null)
                : refusal;
    }

    private ClientException refusal(Errors code, @Nullable String message) throws InterruptedException {
        return new ClientException(new LeaseRequests(kafka, key.group()).refusal(code, message));
    }

    private void onResponse(ShareGroupHeartbeatResponseData response) throws ClientException, InterruptedException {
        var code = Errors.forCode(response.errorCode());
        switch (code) {
            case NONE -> {
                epoch = response.memberEpoch();
                interval = Duration.ofMillis(response.heartbeatIntervalMs());
                if (response.assignment() != null) assign(Assignment.of(response.assignment()));
            }
            case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND -> {
                if (epoch == JOINING && code == Errors.GROUP_ID_NOT_FOUND)
                    throw new ClientException(new Failure.NotAShareGroup(key.group()));
                epoch = JOINING;
                assign(Assignment.NONE);
            }
            default -> throw refusal(code, response.errorMessage());
        }
    }

    /// With the topics in each request, each response has the assignment. So a lost response does no harm.
    private ShareGroupHeartbeatResponseData send(int memberEpoch) throws IOException, InterruptedException {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(key.group())
                .setMemberId(id)
                .setMemberEpoch(memberEpoch)
                .setSubscribedTopicNames(memberEpoch == LEAVING ? null : List.copyOf(key.topics()));
        var sender = memberEpoch == LEAVING ? kafka.forLeaving() : kafka;
        return coordinator.send(sender, Call.of(request), response -> Errors.forCode(response.errorCode()));
    }

    private void leave() throws InterruptedException {
        if (epoch == JOINING) return;
        try {
            var _ = send(LEAVING);
        } catch (IOException e) {
            // the coordinator removes the member after its session
            LOG.debug("member {} of share group {} could not leave", id, key.group(), e);
        }
    }

    private boolean hasAllPartitions() {
        var image = kafka.image();
        return key.topics().stream()
                .flatMap(name -> image.readableTopic(name).stream())
                .allMatch(this::hasAll);
    }

    private boolean hasAll(Topic topic) {
        return assignment.countOf(topic) >= topic.partitions().size();
    }

    private synchronized void assign(Assignment assigned) {
        assignment = assigned;
        notifyAll();
    }

    /// Waits until the member has partitions of each topic. Asks the coordinator at once if some are missing.
    ///
    /// @throws ClientException when the member has ended, or gets no partitions
    void awaitAssignment(KafkaSession session, List<Topic> topics) throws ClientException, InterruptedException {
        for (var topic : topics) {
            if (end == null && hasAll(topic)) continue;
            if (assignment.countOf(topic) == 0) kafka = session; // the login of the last session may have ended
            nextHeartbeat.wake();
            awaitAssignment(topic);
        }
    }

    private synchronized void awaitAssignment(Topic topic) throws ClientException, InterruptedException {
        long deadlineNs = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        while (end == null && assignment.countOf(topic) == 0) {
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0)
                throw coordinator.refusal(
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        Optional.of("its coordinator has not assigned topic %s yet".formatted(topic.name())));
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        var failure = end;
        if (failure != null) throw new ClientException(failure);
    }

    /// Makes the member leave. Its requests fail for this reason.
    synchronized void end(Failure reason) {
        end = reason;
        notifyAll();
        nextHeartbeat.wake();
    }

    Key key() {
        return key;
    }

    Assignment assignment() {
        return assignment;
    }

    /// Another number for each fetch, so that every partition is the first in turn.
    int nextTurn() {
        return turns.getAndIncrement() & Integer.MAX_VALUE;
    }

    /// A node has answered a fetch of this session, which therefore has the rights for heartbeats.
    ///
    /// @param pauseMs for how long the user has to pause there because of a quota
    void onFetched(KafkaSession session, int node, int pauseMs) {
        kafka = session;
        if (pauseMs > 0) pausedUntilNs.put(node, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs));
    }

    /// Whether the user is above its quota at a node.
    boolean isPaused(int node) {
        var untilNs = pausedUntilNs.get(node);
        return untilNs != null && untilNs - System.nanoTime() > 0;
    }
}
