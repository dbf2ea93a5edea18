package io.millrace.sim.workload;

import io.millrace.checker.Event;
import io.millrace.sim.InvariantViolation;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// A member of a share group (KIP-932). It learns its partitions with heartbeats, and has a [SimShareSession] with each
/// node that leads some of them. Runs on the client's event loop.
final class SimShareMember {

    private static final int HEARTBEAT = 1;
    private static final int JOIN_EPOCH = 0;
    private static final int LEAVE_EPOCH = -1;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int RETRY_DELAY_MS = 100;
    private static final int MAX_ROUTE_INTERVAL_MS = 500;

    private static final RetriableErrors RETRIABLE = RetriableErrors.of(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_MEMBER_EPOCH)
            .plus(CoordinatorLocator.COORDINATOR_CHANGED);

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final ShareGroupChecker group;
    private final LeadershipView leaderships;
    private final int historyClient;
    private final CoordinatorLocator coordinator;
    private final String id;
    private final Map<InetSocketAddress, SimShareSession> sessions = new LinkedHashMap<>();
    private final Set<Integer> assigned = new TreeSet<>();

    /// The assigned partitions by their leaders, as the client knows them.
    private Map<InetSocketAddress, Set<Integer>> byLeader = Map.of();

    private int epoch = JOIN_EPOCH;

    /// Whether the next heartbeat must be a full one, because the member joins or has missed a response.
    private boolean mustSendAll = true;

    private boolean isStopped;

    /// @param historyClient the number of the member in `history`
    SimShareMember(
            SimKafkaClient client,
            TopicHistory history,
            ShareGroupChecker group,
            LeadershipView leaderships,
            int historyClient) {
        this.client = client;
        this.history = history;
        this.group = group;
        this.leaderships = leaderships;
        this.historyClient = historyClient;
        this.coordinator = new CoordinatorLocator(client, group.spec().name());
        this.id = new Uuid(client.random().nextLong(), client.random().nextLong()).toString();
    }

    void start() {
        heartbeat();
        route();
    }

    /// Ends the sessions, and leaves the group with a request.
    void leave() {
        isStopped = true;
        sessions.values().forEach(SimShareSession::end);
        coordinator.cancelPending();
        coordinator.send(heartbeatRequest(LEAVE_EPOCH), HEARTBEAT, REQUEST_TIMEOUT_MS);
    }

    /// Stops without any request, like a process that is killed.
    void crash() {
        isStopped = true;
        sessions.values().forEach(SimShareSession::close);
        coordinator.cancelPending();
        client.disconnect();
    }

    private void heartbeat() {
        if (isStopped) return;
        var request = heartbeatRequest(epoch);
        if (mustSendAll) request.setSubscribedTopicNames(List.of(history.topic()));
        mustSendAll = false;
        coordinator
                .<ShareGroupHeartbeatResponseData>send(request, HEARTBEAT, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (isStopped) return;
                    var code = result.map(response -> Errors.forCode(response.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (RETRIABLE.mustRetry(code, this)) onHeartbeatFailed(code);
                    else result.ifPresent(this::onHeartbeatResponse);
                });
    }

    private ShareGroupHeartbeatRequestData heartbeatRequest(int requestEpoch) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(group.spec().name())
                .setMemberId(id)
                .setMemberEpoch(requestEpoch);
    }

    /// A member that was removed joins again. Until then it continues with what it has.
    private void onHeartbeatFailed(Errors code) {
        mustSendAll = true;
        if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) coordinator.invalidate();
        else if (code != Errors.COORDINATOR_LOAD_IN_PROGRESS) epoch = JOIN_EPOCH;
        schedule(RETRY_DELAY_MS, this::heartbeat);
    }

    private void onHeartbeatResponse(ShareGroupHeartbeatResponseData response) {
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
            assigned.clear();
            for (var topic : response.assignment().topicPartitions()) {
                if (!topic.topicId().equals(history.id()))
                    throw new InvariantViolation("G1", this + " got partitions of another topic: " + response);
                assigned.addAll(topic.partitions());
            }
            client.simulation().trace(() -> "%s is assigned %s in epoch %d".formatted(this, assigned, epoch));
        }
        schedule(response.heartbeatIntervalMs(), this::heartbeat);
    }

    /// Looks up the leaders of the assigned partitions again and again, and starts sessions with them.
    private void route() {
        if (isStopped) return;
        client.metadata().topic(history.topic()).thenAccept(topic -> {
            if (isStopped) return;
            var leaders = new LinkedHashMap<InetSocketAddress, Set<Integer>>();
            for (int partition : assigned) {
                var leader = topic.leaderAddress(partition);
                if (leader == null) client.metadata().invalidate(history.topic());
                else leaders.computeIfAbsent(leader, _ -> new TreeSet<>()).add(partition);
            }
            byLeader = leaders;
            for (var leader : leaders.keySet()) startSession(leader);
            schedule(1 + client.random().nextInt(MAX_ROUTE_INTERVAL_MS), this::route);
        });
    }

    private void startSession(InetSocketAddress leader) {
        var existing = sessions.get(leader);
        if (existing != null && !existing.isClosed()) return;
        var session = new SimShareSession(this, leader, leaderships);
        sessions.put(leader, session);
        session.start();
    }

    /// The assigned partitions that a node leads, as far as the client knows.
    Set<Integer> partitionsOf(InetSocketAddress node) {
        return byLeader.getOrDefault(node, Set.of());
    }

    /// A record was processed after the session with which the member got it had ended. The member acknowledges it
    /// nevertheless, in its present session with the leader.
    void acknowledgeLate(ShareAcknowledgement late) {
        byLeader.forEach((leader, partitions) -> {
            var session = sessions.get(leader);
            if (session != null && partitions.contains(late.partition())) session.acknowledge(late);
        });
    }

    /// The leader of a partition has changed.
    void onLeaderChanged() {
        client.metadata().invalidate(history.topic());
    }

    void addEvent(Event event) {
        history.addEvent(historyClient, event);
    }

    void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    String id() {
        return id;
    }

    SimKafkaClient client() {
        return client;
    }

    TopicHistory history() {
        return history;
    }

    ShareGroupChecker group() {
        return group;
    }

    @Override
    public String toString() {
        return "member %s of %s".formatted(id, group.spec().name());
    }
}
