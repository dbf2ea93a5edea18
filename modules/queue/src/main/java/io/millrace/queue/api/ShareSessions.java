package io.millrace.queue.api;

import io.millrace.model.PartitionId;
import io.millrace.net.Connection;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;

/// The share sessions of one event loop. Their number is limited, and so is that of the partitions in them.
public final class ShareSessions {

    static final int INITIAL_EPOCH = 0;
    public static final int FINAL_EPOCH = -1;

    sealed interface Result {

        record Active(ShareSession session) implements Result {}

        record Refused(Errors code) implements Result {}
    }

    private record Key(Connection connection, String group, String member) {}

    /// @param cleanup ends the session when its client disconnects
    private record Entry(ShareSession session, Runnable cleanup) {}

    private final ShareDeliveries deliveries;
    private final SessionLimits limits;
    private final SessionMemory memory;

    /// Shared by all event loops: a member that reconnects may get to another loop, and its new session needs a
    /// larger id nevertheless.
    private final AtomicLong lastId;

    private final Map<Key, Entry> sessions = new HashMap<>();
    private int partitionCount;

    /// @param limits of this loop
    /// @param lastId the id of the newest session on this node
    ShareSessions(ShareDeliveries deliveries, SessionLimits limits, SessionMemory memory, AtomicLong lastId) {
        this.deliveries = deliveries;
        this.limits = limits;
        this.memory = memory;
        this.lastId = lastId;
    }

    /// The session of a request. A request with the initial epoch starts one, and one with the final epoch is
    /// its last.
    Result of(RequestContext context, String group, String member, int epoch) {
        var key = new Key(context.connection(), group, member);
        var entry = sessions.get(key);
        var session = entry == null ? null : entry.session();
        if (epoch == INITIAL_EPOCH) {
            if (session == null) return start(context, key);
            resize(-session.size());
            session.restart();
            return new Result.Active(session);
        }
        if (session == null) return new Result.Refused(Errors.SHARE_SESSION_NOT_FOUND);
        if (epoch == FINAL_EPOCH) return new Result.Active(session);
        if (epoch != session.nextEpoch()) return new Result.Refused(Errors.INVALID_SHARE_SESSION_EPOCH);
        session.startRequest();
        return new Result.Active(session);
    }

    private Result start(RequestContext context, Key key) {
        if (sessions.size() >= limits.sessions()) return new Result.Refused(Errors.SHARE_SESSION_LIMIT_REACHED);
        var session = new ShareSession(lastId.incrementAndGet(), key.group(), key.member());
        Runnable cleanup = () -> end(key, false);
        sessions.put(key, new Entry(session, cleanup));
        context.connectionState().addCleanup(cleanup);
        return new Result.Active(session);
    }

    /// Applies the changes of a request to the partitions of its session. False if there are too many in all
    /// sessions now: then this one has to end.
    boolean update(ShareSession session, ShareFetchRequestData request) {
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
    void end(RequestContext context, ShareSession session) {
        var key = new Key(context.connection(), session.group(), session.member());
        var entry = sessions.get(key);
        if (entry == null || !entry.session().equals(session)) return;
        context.connectionState().removeCleanup(entry.cleanup());
        end(key, true);
    }

    /// @param hasClosed or else its connection has ended
    private void end(Key key, boolean hasClosed) {
        var entry = sessions.remove(key);
        if (entry == null) return;
        var session = entry.session();
        resize(-session.size());
        session.end();
        deliveries.endSession(session.id(), hasClosed);
    }

    /// For the threads that collect metrics, which may see earlier counts.
    long usedPercent() {
        return limits.usedPercent(sessions.size(), partitionCount);
    }
}
