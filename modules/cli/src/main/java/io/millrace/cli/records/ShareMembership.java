package io.millrace.cli.records;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.LimitedSender;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Keeps `consume` in a share group, and knows its partitions. The heartbeats have a thread of their own, so that
/// a missing coordinator does not delay the renewal of a lock. The thread of the command calls all methods.
final class ShareMembership implements AutoCloseable {

    private static final int JOINING = 0;
    private static final int LEAVING = -1;

    /// Between heartbeats until the member has partitions, and after a failure.
    private static final long RETRY_DELAY_MS = 200;

    /// After this time the command ends without leaving, and the coordinator removes the member later.
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    /// A partition that the coordinator has given to the member.
    record Assigned(Uuid topicId, int index) {}

    private final RequestSender kafka;
    private final CoordinatorRequests coordinator;
    private final String topic;
    private final String id = Uuid.randomUuid().toString();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = Thread.ofPlatform().name("heartbeat").daemon().unstarted(this::run);

    /// This and the following are written by the thread of the heartbeats, and read by that of the command.
    private volatile Set<Assigned> assignment = Set.of();

    private volatile @Nullable Exception failure;

    /// This and the following belong to the thread of the heartbeats, once that has started.
    private int epoch = JOINING;

    private long intervalMs;

    private ShareMembership(RequestSender kafka, String group, String topic) {
        this.kafka = kafka;
        this.coordinator = new CoordinatorRequests(group);
        this.topic = topic;
    }

    /// Returns when the group has the new member.
    ///
    /// @throws KafkaException if the group refuses it
    static ShareMembership join(RequestSender kafka, String group, String topic)
            throws IOException, InterruptedException {
        var membership = new ShareMembership(kafka, group, topic);
        membership.heartbeat();
        membership.thread.start();
        return membership;
    }

    /// The partitions from which the member may fetch.
    ///
    /// @throws Exception why the group has refused the member since it has joined
    Set<Assigned> assignment() throws Exception {
        var refusal = failure;
        if (refusal != null) throw refusal;
        return assignment;
    }

    String group() {
        return coordinator.group();
    }

    String topic() {
        return topic;
    }

    String id() {
        return id;
    }

    private void run() {
        try {
            while (!closed.await(assignment.isEmpty() ? RETRY_DELAY_MS : intervalMs, TimeUnit.MILLISECONDS))
                heartbeatOrPostpone();
            var _ = send(new LimitedSender(kafka, LEAVE_TIMEOUT), LEAVING);
        } catch (IOException | InterruptedException | RuntimeException e) {
            failure = e;
        }
    }

    /// The leaders deliver without a coordinator, so a failure that may pass ends nothing.
    private void heartbeatOrPostpone() throws IOException, InterruptedException {
        intervalMs = RETRY_DELAY_MS;
        try {
            heartbeat();
        } catch (ClientException e) {
            if (!e.failure().isTemporary()) throw e;
        } catch (UnansweredException | RetriableException _) {
            // the next heartbeat follows soon
        }
    }

    private void heartbeat() throws IOException, InterruptedException {
        var response = send(kafka, epoch);
        var code = Errors.forCode(response.errorCode());
        boolean isRemoved = code == Errors.FENCED_MEMBER_EPOCH
                || code == Errors.UNKNOWN_MEMBER_ID
                || code == Errors.GROUP_ID_NOT_FOUND;
        if (isRemoved && epoch != JOINING) {
            epoch = JOINING;
            assignment = Set.of();
            return;
        }
        if (code == Errors.GROUP_AUTHORIZATION_FAILED) throw GroupAuthorizationException.forGroupId(group());
        if (code == Errors.TOPIC_AUTHORIZATION_FAILED) throw new TopicAuthorizationException(Set.of(topic()));
        if (code != Errors.NONE) throw code.exception(response.errorMessage());
        epoch = response.memberEpoch();
        intervalMs = response.heartbeatIntervalMs();
        if (response.assignment() != null)
            assignment = response.assignment().topicPartitions().stream()
                    .flatMap(each -> each.partitions().stream().map(index -> new Assigned(each.topicId(), index)))
                    .collect(Collectors.toUnmodifiableSet());
    }

    /// With the topic in each request, each response has the assignment. So a lost response does no harm.
    private ShareGroupHeartbeatResponseData send(RequestSender sender, int memberEpoch)
            throws IOException, InterruptedException {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(group())
                .setMemberId(id)
                .setMemberEpoch(memberEpoch)
                .setSubscribedTopicNames(memberEpoch == LEAVING ? null : List.of(topic));
        try {
            return coordinator.send(sender, Call.of(request), response -> Errors.forCode(response.errorCode()));
        } catch (ClientException e) {
            if (e.is(Errors.GROUP_AUTHORIZATION_FAILED)) throw GroupAuthorizationException.forGroupId(group());
            throw e;
        }
    }

    /// Leaves the group.
    @Override
    public void close() {
        closed.countDown();
        try {
            var _ = thread.join(LEAVE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
