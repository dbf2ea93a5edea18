package io.millrace.sim.workload.share;

import io.millrace.checker.Event;
import io.millrace.sim.workload.LeadershipView;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// A member of a share group (KIP-932). It learns its partitions with heartbeats, and has a [SimShareSession] with
/// each node that leads some of them. Runs on the client's event loop.
final class SimShareMember {

    private static final int MAX_ROUTE_INTERVAL_MS = 500;

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final ShareGroupChecker group;
    private final LeadershipView leaderships;
    private final int historyClient;
    private final ShareMembership membership;
    private final Map<InetSocketAddress, SimShareSession> sessions = new LinkedHashMap<>();

    /// The assigned partitions by their leaders, as the client knows them.
    private Map<InetSocketAddress, Set<Integer>> byLeader = Map.of();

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
        this.membership = new ShareMembership(client, group.spec().name(), history.topic(), history.id());
    }

    void start() {
        membership.start();
        route();
    }

    /// Ends the sessions, and leaves the group with a request.
    void leave() {
        isStopped = true;
        sessions.values().forEach(SimShareSession::end);
        membership.leave();
    }

    /// Stops without any request, like a process that is killed.
    void crash() {
        isStopped = true;
        sessions.values().forEach(SimShareSession::close);
        membership.stop();
        client.disconnect();
    }

    /// Looks up the leaders of the assigned partitions again and again, and starts sessions with them.
    private void route() {
        if (isStopped) return;
        client.metadata().topic(history.topic()).thenAccept(topic -> {
            if (isStopped) return;
            var leaders = new LinkedHashMap<InetSocketAddress, Set<Integer>>();
            for (int partition : membership.assigned()) {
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
        return membership.id();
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
        return membership.toString();
    }
}
