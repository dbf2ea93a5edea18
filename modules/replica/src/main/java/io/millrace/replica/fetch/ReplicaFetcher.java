package io.millrace.replica.fetch;

import io.millrace.model.PartitionId;
import io.millrace.model.RetryDelay;
import io.millrace.net.Loop;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchResult;
import io.millrace.rpc.replication.FetchedPartition;
import io.millrace.rpc.replication.LeaderEndpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the partitions that a shard follows from one leader node, one request at a time, and reports durable
/// offsets back. Belongs to the shard's loop.
///
/// Requests are incremental, as in Kafka's fetch sessions: they name only partitions that are new or whose
/// position has changed. The leader responds for a new partition at once, even without records. A partition that
/// is added again is first removed from the session, so that it is new again. A response for a partition that has
/// not been requested since it was added belongs to its predecessor, and is dropped.
final class ReplicaFetcher {

    /// The limits of a fetch request.
    ///
    /// @param maxWaitMs how long the leader may wait for new records
    /// @param maxBytes  the most bytes of records in one response
    record FetchParams(int maxWaitMs, int maxBytes) {}

    /// Receives the outcome of each fetched partition.
    interface FetchListener {

        /// The leader has responded for a partition. Unless `action` is [Follower.Action.Continue], the
        /// partition is not fetched here any more.
        ///
        /// @param bytes how many bytes of records were received
        void onFetched(Follower follower, Follower.Action action, int bytes);
    }

    static final int MAX_PARTITION_BYTES = 1 << 20;

    /// After a broken connection, or an error of a partition.
    static final RetryDelay RETRY_DELAY = new RetryDelay(10, 1_280);

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    /// A partition in the fetch session with the leader.
    private static final class FetchState {
        final Follower follower;
        boolean isInSession;

        /// The log start offset that was last sent to the leader.
        long sentLogStart;

        FetchState(Follower follower) {
            this.follower = follower;
        }

        boolean hasNewLogStart() {
            return isInSession && sentLogStart != follower.logStart();
        }
    }

    private final int leader;
    private final Loop loop;
    private final LeaderEndpoint endpoint;
    private final FetchParams params;
    private final Supplier<List<Follower>> newFollowers;
    private final FetchListener listener;
    private final Map<PartitionId, FetchState> states = new LinkedHashMap<>();

    /// Partitions whose position the next request has to contain.
    private final Set<FetchState> unsent = new LinkedHashSet<>();

    /// Partitions that the next request has to remove from the session.
    private final Set<PartitionId> forgottenPartitions = new LinkedHashSet<>();

    /// Partitions whose durable offset may have to be reported at the end of the event loop iteration.
    private final Set<Follower> durableChanges = new LinkedHashSet<>();

    private boolean isFetching;
    private boolean isBackingOff;
    private int failures;

    /// @param newFollowers supplies further partitions to fetch here; called before each request
    ReplicaFetcher(
            int leader,
            Loop loop,
            LeaderEndpoint endpoint,
            FetchParams params,
            Supplier<List<Follower>> newFollowers,
            FetchListener listener) {
        this.leader = leader;
        this.loop = loop;
        this.endpoint = endpoint;
        this.params = params;
        this.newFollowers = newFollowers;
        this.listener = listener;
    }

    void add(Follower follower) {
        follower.resetReported();
        var state = new FetchState(follower);
        var previous = states.put(follower.id(), state);
        if (previous != null) unsent.remove(previous);
        if (previous != null && previous.isInSession) forgottenPartitions.add(follower.id());
        unsent.add(state);
    }

    /// Does nothing when the partition is not fetched here.
    void remove(Follower follower) {
        if (!has(follower)) return;
        var state = states.remove(follower.id());
        if (state == null) return;
        unsent.remove(state);
        durableChanges.remove(follower);
        if (state.isInSession) forgottenPartitions.add(follower.id());
    }

    boolean has(Follower follower) {
        var state = states.get(follower.id());
        return state != null && state.follower.equals(follower);
    }

    boolean isEmpty() {
        return states.isEmpty();
    }

    void close() {
        states.clear();
        unsent.clear();
        endpoint.close();
    }

    /// Sends the next fetch request, unless one is in flight, or there is nothing to fetch.
    void fetch() {
        if (isFetching || isBackingOff) return;
        newFollowers.get().forEach(this::add);
        if (states.isEmpty()) return;
        var changed = new ArrayList<FetchPosition>(unsent.size());
        for (var state : unsent) {
            var position = state.follower.fetchPosition(MAX_PARTITION_BYTES);
            changed.add(position);
            state.sentLogStart = position.logStartOffset();
            state.isInSession = true;
        }
        unsent.clear();
        var forgotten = List.copyOf(forgottenPartitions);
        forgottenPartitions.clear();
        isFetching = true;
        endpoint.fetch(changed, forgotten, params.maxWaitMs(), params.maxBytes())
                .thenAccept(this::onResponse);
    }

    private void onResponse(FetchResult result) {
        isFetching = false;
        switch (result) {
            case FetchResult.Fetched(var partitions, var release) -> {
                failures = 0;
                try {
                    partitions.forEach(this::onPartitionFetched);
                } finally {
                    release.run();
                }
            }
            case FetchResult.SessionLost(var reason) -> onFetchFailed(reason);
        }
        fetch();
    }

    private void onFetchFailed(String reason) {
        if (failures == 0 && !states.isEmpty()) {
            LOG.info("cannot fetch from node {}, retrying: {} (partitions: {})", leader, reason, states.size());
        }
        forgottenPartitions.clear();
        for (var state : states.values()) {
            state.isInSession = false;
            state.follower.onConnectionLost();
            unsent.add(state);
        }
        isBackingOff = true;
        loop.schedule(RETRY_DELAY.afterNs(++failures), () -> {
            isBackingOff = false;
            fetch();
        });
    }

    private void onPartitionFetched(FetchedPartition fetched) {
        var state = states.get(fetched.partition());
        if (state == null || !state.isInSession) return;
        var follower = state.follower;
        int bytes = fetched.records().remaining();
        var action = follower.onFetched(fetched, MAX_PARTITION_BYTES);
        if (action instanceof Follower.Action.Continue) {
            if (bytes > 0 || state.hasNewLogStart()) unsent.add(state);
            onDurable(follower);
        } else {
            remove(follower);
        }
        listener.onFetched(follower, action, bytes);
    }

    /// More records of a follower may be durable. The leader is notified of all such partitions at the end of the
    /// event loop iteration.
    void onDurable(Follower follower) {
        var state = states.get(follower.id());
        if (state != null && state.hasNewLogStart()) unsent.add(state);
        if (durableChanges.isEmpty()) loop.atIterationEnd(this::reportDurable);
        durableChanges.add(follower);
    }

    private void reportDurable() {
        var offsets = new ArrayList<DurableOffset>(durableChanges.size());
        for (var follower : durableChanges) {
            var offset = follower.pollDurableOffset();
            if (offset != null) offsets.add(offset);
        }
        durableChanges.clear();
        if (!offsets.isEmpty()) endpoint.sendDurableOffsets(offsets);
    }
}
