package io.millrace.replica.fetch;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.fetch.Follower.Action;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates the partitions that a shard follows. Each leader node has these connections, opened when needed:
///
/// - **joining**: a partition starts here, where fetches are short. Partitions that are out of sync and have much
///   to catch up on are throttled ([CatchUpThrottle]), so that producers are not slowed down.
/// - **pushed**: when it has caught up, the leader pushes its records ([PushReceiver]).
/// - **behind**: it is in sync, but the leader could not push. Commits wait for it, so it must not wait for the
///   disk reads of joining partitions.
/// - **steady**: in place of the last two until the cluster is upgraded. A fetch waits long for new records.
///
/// Invariant: a partition is on at most one connection.
public final class ReplicaFetchers {

    private static final ReplicaFetcher.FetchParams STEADY = new ReplicaFetcher.FetchParams(500, 10 << 20);
    private static final ReplicaFetcher.FetchParams JOINING = new ReplicaFetcher.FetchParams(20, 2 << 20);
    private static final ReplicaFetcher.FetchParams BEHIND = new ReplicaFetcher.FetchParams(20, 10 << 20);

    /// A changed limit takes effect after this time.
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetchers.class);

    private final Loop loop;
    private final ShardContext context;
    private final Supplier<ClusterImage> image;
    private final Supplier<CatchUpThrottle> throttle;
    private final Map<Integer, LeaderFetchers> fetchersByLeader = new HashMap<>();

    /// @param image    supplies the current metadata image
    /// @param throttle supplies the one that all shards of the node share
    public ReplicaFetchers(
            Loop loop, ShardContext context, Supplier<ClusterImage> image, Supplier<CatchUpThrottle> throttle) {
        this.loop = loop;
        this.context = context;
        this.image = image;
        this.throttle = throttle;
    }

    /// Starts or resumes fetching a partition from its leader.
    public void add(Follower follower) {
        if (!follower.isCurrent()) return;
        var fetchers = fetchersByLeader.computeIfAbsent(follower.leader(), LeaderFetchers::new);
        fetchers.removeCaughtUp(follower);
        fetchers.joining.add(follower);
        // partitions that are opened together share their first request
        loop.atIterationEnd(fetchers.joining::fetch);
    }

    public void remove(Follower follower) {
        var fetchers = fetchersByLeader.get(follower.leader());
        if (fetchers == null) return;
        fetchers.removeCaughtUp(follower);
        fetchers.joining.remove(follower);
    }

    /// More records of a follower are durable on this node.
    public void onDurable(Follower follower) {
        var fetchers = fetchersByLeader.get(follower.leader());
        if (fetchers == null) return;
        fetchers.pushed.reportProgress(follower);
        for (var fetcher : fetchers.all) if (fetcher.has(follower)) fetcher.onDurable(follower);
    }

    /// Closes the connections to nodes from which nothing is fetched.
    ///
    /// @param mayWake whether a node may wake a partition, which should not wait for a handshake then
    public void closeIdle(IntPredicate mayWake) {
        fetchersByLeader.entrySet().removeIf(entry -> {
            var fetchers = entry.getValue();
            if (!fetchers.pushed.isEmpty() || !fetchers.all.stream().allMatch(ReplicaFetcher::isEmpty)) return false;
            fetchers.pushed.close();
            if (mayWake.test(entry.getKey())) return false;
            fetchers.all.forEach(ReplicaFetcher::close);
            return true;
        });
    }

    private void retryLater(Follower follower, long delayNs) {
        loop.schedule(delayNs, () -> add(follower));
    }

    /// Fetches a throttled partition again after this time, or earlier if its limit is raised meanwhile.
    private void pause(Follower follower, long delayNs) {
        if (delayNs == 0 || !follower.isCurrent()) add(follower);
        else loop.schedule(Math.min(delayNs, MAX_PAUSE_NS), () -> pause(follower, throttleDelayNs(follower, 0)));
    }

    private long throttleDelayNs(Follower follower, int bytes) {
        var now = image.get();
        var settings = context.serverValues().apply(now);
        return throttle.get().delayNs(follower, bytes, context.clock().monotonicNs(), now, settings);
    }

    /// The connections to one leader node.
    private final class LeaderFetchers implements PushReceiver.Fetching {

        private final PushReceiver pushed;
        private final ReplicaFetcher steady;
        private final ReplicaFetcher joining;
        private final ReplicaFetcher behind;
        private final List<ReplicaFetcher> all;

        /// Partitions that have caught up, and may move to the pushed or the steady connection.
        private final Set<Follower> caughtUp = new LinkedHashSet<>();

        LeaderFetchers(int node) {
            var peers = context.peers();
            pushed = new PushReceiver(node, loop, peers, this);
            steady = new ReplicaFetcher(
                    node,
                    loop,
                    peers.leaderEndpoint(node, loop, "replicas"),
                    STEADY,
                    () -> peers.pushesRecords() ? List.of() : takeCaughtUp(),
                    this::onSteadyFetched);
            var endpoint = peers.leaderEndpoint(node, loop, "new replicas");
            joining = new ReplicaFetcher(node, loop, endpoint, JOINING, List::of, this::onJoiningFetched);
            behind = new ReplicaFetcher(
                    node, loop, peers.leaderEndpoint(node, loop, "replicas"), BEHIND, List::of, this::onBehindFetched);
            all = List.of(joining, behind, steady);
        }

        private void removeCaughtUp(Follower follower) {
            caughtUp.remove(follower);
            steady.remove(follower);
            behind.remove(follower);
            pushed.remove(follower);
        }

        @Override
        public void onUnsubscribed(Follower follower, Action action) {
            if (!(action instanceof Action.Continue)) {
                onFetched(follower, action);
            } else if (follower.isCurrent() && follower.isInSyncOrEligible()) {
                behind.add(follower);
                behind.fetch();
            } else {
                add(follower);
            }
        }

        private void onBehindFetched(Follower follower, Action action, int bytes) {
            caughtUp.remove(follower);
            if (!(action instanceof Action.Continue(boolean hasMore))) onFetched(follower, action);
            else if (!hasMore) onCaughtUp(follower);
        }

        private void onCaughtUp(Follower follower) {
            caughtUp.add(follower);
            if (context.peers().pushesRecords()) pushed.open();
            else steady.fetch();
        }

        @Override
        public boolean hasCaughtUp() {
            return !caughtUp.isEmpty();
        }

        private void onSteadyFetched(Follower follower, Action action, int bytes) {
            if (action instanceof Action.Continue && context.peers().pushesRecords()) add(follower);
            else onFetched(follower, action);
        }

        @Override
        public List<Follower> takeCaughtUp() {
            if (caughtUp.isEmpty()) return List.of();
            var taken = List.copyOf(caughtUp);
            caughtUp.clear();
            taken.forEach(joining::remove);
            taken.forEach(behind::remove);
            return taken;
        }

        private void onFetched(Follower follower, Action action) {
            switch (action) {
                case Action.Continue _ -> {}
                case Action.Truncate _, Action.Restart _, Action.StartAnew _, Action.SkipTo _ ->
                    follower.truncate(action);
                case Action.Backoff(var reason) -> {
                    LOG.debug("{} waits: {}", follower, reason);
                    retryLater(follower, ReplicaFetcher.RETRY_DELAY.afterNs(follower.countFailure() + 1));
                }
            }
        }

        private void onJoiningFetched(Follower follower, Action action, int bytes) {
            caughtUp.remove(follower);
            if (!(action instanceof Action.Continue(boolean hasMore))) {
                onFetched(follower, action);
            } else if (!hasMore) {
                onCaughtUp(follower);
                // until it is subscribed, the next partition that wakes waits for the pending fetch
                if (follower.isInSyncOrEligible()) pushed.subscribeSoon();
            } else if (!follower.isInSyncOrEligible()) {
                long delayNs = throttleDelayNs(follower, bytes);
                if (delayNs == 0) return;
                joining.remove(follower);
                pause(follower, delayNs);
            }
        }
    }
}
