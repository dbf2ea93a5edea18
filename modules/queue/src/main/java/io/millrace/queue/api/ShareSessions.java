package io.millrace.queue.api;

import io.millrace.model.PartitionId;
import io.millrace.net.Connection;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.replica.Shards;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The share sessions of this node. Their number is limited, and so is that of the partitions in them.
///
/// A session belongs to a member of a group, and to the user who has opened it. The member may fetch on one
/// connection and acknowledge on another. So all event loops share this object under its lock, and a session ends
/// when the last of its connections closes.
public final class ShareSessions {

    static final int INITIAL_EPOCH = 0;
    public static final int FINAL_EPOCH = -1;

    /// A session forgets the connection that it has not used for the longest time if it has more.
    private static final int MAX_CONNECTIONS = 4;

    sealed interface Result {

        record Active(ShareSession session) implements Result {}

        record Refused(Errors code) implements Result {}
    }

    private record Key(String group, String member) {}

    /// @param connections in the order of their latest requests
    private record Entry(ShareSession session, KafkaPrincipal user, SequencedMap<Connection, Watch> connections) {}

    private final ShareDeliveries deliveries;
    private final SessionLimits limits;
    private final SessionMemory memory;
    private final Map<Key, Entry> sessions = new HashMap<>();
    private long lastId;
    private int partitionCount;

    ShareSessions(ShareDeliveries deliveries, SessionLimits limits, SessionMemory memory) {
        this.deliveries = deliveries;
        this.limits = limits;
        this.memory = memory;
    }

    /// The session of a request. A request with the initial epoch starts one, and one with the final epoch is
    /// its last.
    synchronized Result of(RequestContext context, String group, String member, int epoch) {
        var key = new Key(group, member);
        var entry = sessions.get(key);
        if (entry == null && epoch == INITIAL_EPOCH) return start(context, key);
        if (entry == null || !entry.user().equals(context.principal()))
            return new Result.Refused(Errors.SHARE_SESSION_NOT_FOUND);
        var session = entry.session();
        if (epoch == INITIAL_EPOCH) {
            resize(-session.size());
            session.restart();
        } else if (epoch != FINAL_EPOCH && !session.tryStartRequest(epoch)) {
            return new Result.Refused(Errors.INVALID_SHARE_SESSION_EPOCH);
        }
        watch(entry, context.connection());
        return new Result.Active(session);
    }

    private Result start(RequestContext context, Key key) {
        if (sessions.size() >= limits.sessions()) return new Result.Refused(Errors.SHARE_SESSION_LIMIT_REACHED);
        var session = new ShareSession(++lastId, key.group(), key.member());
        var entry = new Entry(session, context.principal(), LinkedHashMap.newLinkedHashMap(1));
        sessions.put(key, entry);
        watch(entry, context.connection());
        return new Result.Active(session);
    }

    private void watch(Entry entry, Connection connection) {
        var connections = entry.connections();
        var known = connections.get(connection);
        connections.putLast(connection, known == null ? new Watch(entry, connection) : known);
        if (connections.size() > MAX_CONNECTIONS)
            connections.pollFirstEntry().getValue().stop();
    }

    /// Applies the changes of a request to the partitions of its session. False if there are too many in all
    /// sessions now: then this one has to end.
    synchronized boolean update(ShareSession session, ShareFetchRequestData request) {
        if (session.hasEnded()) return true; // on another connection, so its partitions are not counted any more
        int before = session.size();
        try {
            for (var topic : request.topics()) {
                for (var partition : topic.partitions()) {
                    session.add(new PartitionId(topic.topicId(), partition.partitionIndex()));
                    if (partitionCount + session.size() - before > limits.partitions()) return false;
                }
            }
            // the client also names partitions here that it only acknowledges
            for (var topic : request.forgottenTopicsData()) forget(session, topic.topicId(), topic.partitions());
            // a running worker keeps its session, or the jobs that it has finished would be delivered again
            return before > 0 || memory.admits(session.size());
        } finally {
            resize(session.size() - before);
        }
    }

    private void resize(int addedPartitions) {
        partitionCount += addedPartitions;
        memory.onResized(addedPartitions);
    }

    private void forget(ShareSession session, Uuid topic, List<Integer> indexes) {
        for (int index : indexes) {
            if (session.remove(new PartitionId(topic, index))) deliveries.leave(session, topic, index);
        }
    }

    /// Ends a session, and releases what its member has.
    synchronized void end(ShareSession session) {
        end(session, true);
    }

    private synchronized void onClosed(Entry entry, Connection connection) {
        entry.connections().remove(connection);
        if (entry.connections().isEmpty()) end(entry.session(), false);
    }

    /// @param hasClosed or else its connections have ended
    private void end(ShareSession session, boolean hasClosed) {
        if (session.hasEnded()) return;
        var entry = sessions.remove(new Key(session.group(), session.member()));
        if (entry != null) entry.connections().values().forEach(Watch::stop);
        resize(-session.size());
        session.end(() -> deliveries.endSession(session.id(), hasClosed));
    }

    synchronized long usedPercent() {
        return limits.usedPercent(sessions.size(), partitionCount);
    }

    /// Tells a session what happens to one of its connections. Created on the loop of that connection.
    private final class Watch {

        private final Connection connection;
        private final Runnable cleanup;
        private final ConnectionState.PauseListener pauseListener;

        Watch(Entry entry, Connection connection) {
            this.connection = connection;
            this.cleanup = () -> onClosed(entry, connection);
            this.pauseListener = pauseNs -> {
                long nowNs = deliveries.nowNs();
                deliveries.extendLocks(entry.session(), nowNs, nowNs + pauseNs);
            };
            var state = ConnectionState.of(connection);
            state.addCleanup(cleanup);
            state.addPauseListener(pauseListener);
        }

        void stop() {
            Shards.execute(connection.loop(), () -> {
                var state = ConnectionState.of(connection);
                state.removeCleanup(cleanup);
                state.removePauseListener(pauseListener);
            });
        }
    }
}
