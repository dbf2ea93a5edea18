package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.RequestSender;
import io.millrace.client.read.MessageSource;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.read.TopicReader;
import io.millrace.client.read.Wakeup;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member of a consumer group that lives on this node between the HTTP requests of its client.
///
/// A poll confirms the messages of the previous one: only then are their offsets committed, and may their
/// partitions go to another member. Any thread may use this; the state is guarded by `this`, but nobody holds it
/// while waiting.
public final class GroupMember {

    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);

    /// A member leaves when its client has not polled for so long.
    public static final Duration SESSION = Duration.ofSeconds(60);

    private static final int MAX_ATTEMPTS = 5;

    /// @param offset where to begin without a committed offset: [OffsetLookup#EARLIEST] or [OffsetLookup#LATEST]
    public record Options(boolean autoCommit, long offset) {}

    private final MemberKey key;
    private final String topic;
    private final CoordinatorRequests coordinator;
    private final Membership membership;
    private final TopicReader reader;

    /// The offsets after the messages that the client has got since it polled last.
    private final Map<Integer, Long> unconfirmed = new TreeMap<>();

    /// The session of the last poll.
    private KafkaSession kafka;

    private Options options;

    /// Of the poll in progress, or the last one.
    private Wakeup latestPoll = new Wakeup();

    /// Written under the lock, and read by the thread that sends the heartbeats.
    private volatile Duration heartbeatInterval = Duration.ofSeconds(1);

    /// The member joins its group with its first poll.
    public GroupMember(MemberKey key, String topic, KafkaSession kafka, Options options) {
        this.key = key;
        this.topic = topic;
        this.kafka = kafka;
        this.options = options;
        this.coordinator = new CoordinatorRequests(key.group());
        this.membership = new Membership(key.group(), key.memberId(), topic, (int) SESSION.toMillis());
        this.reader = new TopicReader(topic, true, key.group());
    }

    public MemberKey key() {
        return key;
    }

    public String topic() {
        return topic;
    }

    /// The next messages of the member's partitions. Ends a poll that is still waiting, whose client has given up.
    public List<StoredMessage> poll(
            KafkaSession session, Options newOptions, int max, Duration timeout, NewRecords newRecords)
            throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        var wakeup = new Wakeup();
        session.requireOpen();
        begin(session, newOptions, wakeup);
        while (true) {
            var messages = read(max, wakeup);
            var left = Duration.ofNanos(deadlineNs - System.nanoTime());
            if (!messages.isEmpty() || !left.isPositive() || !isLatest(wakeup)) return messages;
            var pause = isComplete() ? MessageSource.MAX_WAIT : MessageSource.RETRY;
            newRecords.await(session, topic, endOffsets(), wakeup, left.compareTo(pause) < 0 ? left : pause);
        }
    }

    private synchronized void begin(KafkaSession session, Options newOptions, Wakeup wakeup)
            throws IOException, InterruptedException {
        latestPoll.wake();
        latestPoll = wakeup;
        kafka = session;
        options = newOptions;
        if (newOptions.autoCommit()) commitUnconfirmed();
        unconfirmed.clear();
    }

    private synchronized boolean isLatest(Wakeup wakeup) {
        return latestPoll == wakeup;
    }

    private synchronized boolean isComplete() {
        return reader.missing() == Errors.NONE;
    }

    private synchronized Map<Integer, Long> endOffsets() {
        return Map.copyOf(reader.endOffsets());
    }

    private synchronized List<StoredMessage> read(int max, Wakeup wakeup) throws IOException, InterruptedException {
        if (latestPoll != wakeup) return List.of();
        if (hasPositionsInAnotherTopic()) resetMembership();
        var _ = reconcile();
        for (int i = 0; i < MAX_ATTEMPTS && (!membership.hasJoined() || membership.mustReport()); i++) {
            heartbeat();
            var _ = reconcile();
        }
        var messages = reader.read(kafka, max);
        if (hasPositionsInAnotherTopic()) {
            resetMembership();
            return List.of();
        }
        var positions = reader.positions();
        for (var message : messages)
            unconfirmed.put(message.partition(), positions.getOrDefault(message.partition(), 0L));
        return messages;
    }

    /// Fetches name the topic, so they would use the positions of a deleted topic in its successor.
    private boolean hasPositionsInAnotherTopic() {
        return !reader.positions().isEmpty() && PartitionLeaders.isReplaced(kafka, topic, membership.topicId());
    }

    /// Reads the partitions that the coordinator wants, from their committed offsets. Returns whether they are
    /// others than before. What the client has not confirmed yet, it keeps until its next poll.
    private boolean reconcile() throws IOException, InterruptedException {
        var revoked = membership.revoked();
        var added = membership.added();
        boolean mustWait = !Collections.disjoint(revoked, unconfirmed.keySet());
        if (mustWait || (revoked.isEmpty() && added.isEmpty())) return false;
        var starts = new TreeMap<Integer, Long>();
        if (!added.isEmpty()) {
            var committed = coordinator.committed(kafka, Map.of(topic, added)).getOrDefault(topic, Map.of());
            committed.forEach((partition, offset) -> starts.put(partition, offset.offset()));
            var others = new ArrayList<>(added);
            others.removeAll(committed.keySet());
            if (!others.isEmpty()) starts.putAll(OffsetLookup.find(kafka, topic, others, options.offset()));
        }
        revoked.forEach(reader::remove);
        starts.forEach(reader::seek);
        membership.adopt();
        return true;
    }

    /// Tells the coordinator that the member is there, and learns what it has to read. Joins again if necessary.
    private void heartbeat() throws IOException, InterruptedException {
        var response = send(membership.heartbeat());
        var code = Errors.forCode(response.errorCode());
        switch (code) {
            case NONE -> {
                membership.onAccepted(response);
                heartbeatInterval = Duration.ofMillis(response.heartbeatIntervalMs());
                for (int partition : reader.positions().keySet()) if (!membership.owns(partition)) forget(partition);
            }
            case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> resetMembership();
            case GROUP_ID_NOT_FOUND -> {
                if (membership.hasJoined()) {
                    resetMembership();
                    return;
                }
                throw new ClientException(new Failure.OtherKindOfGroup(key.group()));
            }
            default -> throw coordinator.refusal(code, Optional.ofNullable(response.errorMessage()));
        }
    }

    /// Forgets the epoch and all partitions, so that the next heartbeat joins anew. Messages that are not
    /// confirmed are read again, by this member or another one.
    private void resetMembership() {
        membership.onFenced();
        for (int partition : reader.positions().keySet()) forget(partition);
    }

    private void forget(int partition) {
        reader.remove(partition);
        unconfirmed.remove(partition);
    }

    private ConsumerGroupHeartbeatResponseData send(ConsumerGroupHeartbeatRequestData request)
            throws IOException, InterruptedException {
        return send(coordinator, kafka, request);
    }

    private static ConsumerGroupHeartbeatResponseData send(
            CoordinatorRequests coordinator, RequestSender kafka, ConsumerGroupHeartbeatRequestData request)
            throws IOException, InterruptedException {
        return coordinator.send(kafka, Call.of(request), response -> Errors.forCode(response.errorCode()));
    }

    private void commitUnconfirmed() throws IOException, InterruptedException {
        for (int i = 0; i < MAX_ATTEMPTS && !unconfirmed.isEmpty(); i++) {
            var code = commit();
            switch (code) {
                case NONE -> unconfirmed.clear();
                case STALE_MEMBER_EPOCH -> heartbeat();
                case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_ID -> resetMembership();
                default -> throw coordinator.refusal(code, Optional.empty());
            }
        }
    }

    private Errors commit() throws IOException, InterruptedException {
        var offsets = new TreeMap<Integer, Committed>();
        unconfirmed.forEach((partition, offset) -> offsets.put(partition, new Committed(offset, "")));
        return coordinator
                .commit(kafka, membership.topicId(), offsets, key.memberId(), membership.epoch())
                .values()
                .stream()
                .filter(code -> code != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }

    /// The offsets of the next messages, by partition.
    public synchronized Map<Integer, Long> nextOffsets() {
        return reader.positions();
    }

    /// The client did not get the messages from these offsets on: it or another member gets them again.
    public synchronized void onLost(Map<Integer, Long> firstOffsets) {
        var positions = reader.positions();
        firstOffsets.forEach((partition, offset) -> {
            unconfirmed.remove(partition);
            // never forwards: the offset may be from a topic that was deleted meanwhile
            if (offset < positions.getOrDefault(partition, 0L)) reader.seek(partition, offset);
        });
    }

    /// How long to wait before the next [#keepAlive].
    public Duration heartbeatInterval() {
        return heartbeatInterval;
    }

    /// Tells the coordinator between polls that the member is there.
    public synchronized void keepAlive() throws InterruptedException {
        if (!membership.hasJoined()) return; // the next poll joins
        try {
            heartbeat();
            boolean hasChanged = reconcile();
            if (hasChanged) heartbeat();
            if (hasChanged || !membership.hasJoined()) latestPoll.wake();
        } catch (IOException e) {
            // the next poll tells the client, if it is still so
            LOG.debug("a heartbeat of member {} of group {} failed", key.memberId(), key.group(), e);
        }
    }

    /// The client polls another node now, which joins as the same member. So the client has got its messages.
    public synchronized void release() throws InterruptedException {
        latestPoll.wake();
        latestPoll = new Wakeup();
        try {
            if (options.autoCommit()) commitUnconfirmed();
        } catch (IOException e) {
            LOG.debug("member {} of group {} reads messages again on another node", key.memberId(), key.group(), e);
        }
        resetMembership();
    }

    /// Removes a member that every node has released from its group.
    public static void leave(MemberKey key, KafkaSession kafka) throws IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(key.group());
        var response = send(coordinator, kafka, Membership.leave(key.group(), key.memberId()));
        var code = Errors.forCode(response.errorCode());
        boolean hasLeft = code == Errors.NONE || code == Errors.UNKNOWN_MEMBER_ID || code == Errors.GROUP_ID_NOT_FOUND;
        if (!hasLeft) throw coordinator.refusal(code, Optional.ofNullable(response.errorMessage()));
    }

    /// Leaves the group, so that others get the partitions at once.
    public synchronized void leave() throws InterruptedException {
        if (!membership.hasJoined()) return;
        try {
            var _ = send(coordinator, kafka.forLeaving(), membership.leave());
        } catch (IOException e) {
            // the coordinator removes the member after its session
            LOG.debug("member {} of group {} could not leave", key.memberId(), key.group(), e);
        }
        resetMembership();
    }
}
