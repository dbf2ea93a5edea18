package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.ControllerResult;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.net.Loop;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.replica.context.Peers;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.Access;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.replication.LeaderEndpoint;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.access.StoreCheck;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.lead.ShardTiering;
import io.millrace.tiering.report.StorageQueries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Work that begins before a node has checked the store, and compared it with the metadata.
class StoreAfterStartTest {

    @Test
    void aFlushWaitsForTheLeader() {
        var cluster = startWith(2, StoreFault.SLOW);
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        assertEquals(List.of(), flush(cluster).problems());
        assertEquals(1, cluster.remote("orders").endOffset());
    }

    @Test
    void uploadsGoOnInABucketThatLimitsTheVersionsOfAKey() {
        var versions = new HashMap<String, Integer>();
        var cluster = new TieredCluster(
                100_000,
                request -> request.method() == StoreRequest.Method.PUT
                                && request.key().startsWith(ObjectKeys.CHECKS)
                                && versions.merge(request.key(), 1, Integer::sum) > 3
                        ? StoreFault.DENIED
                        : StoreFault.NONE);
        cluster.createTopic("orders");
        cluster.runFor(60_000);
        cluster.write("orders", 1);

        assertEquals(List.of(), flush(cluster).problems());
        assertEquals(1, cluster.remote("orders").endOffset());
        assertTrue(versions.values().stream().anyMatch(count -> count > 3), "no key has reached the limit");
    }

    @Test
    void aFlushWaitsForTheNodeThatTakesTheBackup() {
        var cluster = startWith(1, StoreFault.SLOW);

        assertEquals(List.of(), flush(cluster).problems());
    }

    @Test
    void aFlushGivesUpIfTheStoreDoesNotRespond() {
        var cluster = startWith(2, StoreFault.DROPPED);
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        var problems = flush(cluster).problems();

        assertFalse(problems.isEmpty());
        assertTrue(problems.getFirst().contains("node 2 cannot use the store"), problems::toString);
    }

    @Test
    void aFlushWaitsForTheFirstComparison() {
        var cluster = new TieredCluster(100_000, inFirstComparisonsOf(2));
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        assertEquals(List.of(), flush(cluster).problems());
    }

    @Test
    void aTopicIsSavedBeforeItsDeletion() {
        var cluster = startWith(1, StoreFault.SLOW);
        cluster.createTopic("orders");
        cluster.write("orders", 1);
        var topics = List.of(cluster.nodes.image().topic("orders").orElseThrow().id());

        var problem = onNode1(
                cluster,
                backups -> backups.saving().whileSaved(topics, Duration.ZERO, (saved, _) -> Task.of(saved.problem())));

        assertEquals(Result.of(""), problem);
        assertEquals(1, cluster.remote("orders").endOffset());
    }

    /// A shutdown flushes only after this probe.
    @Test
    void aStoreThatIsNotClaimedYetPassesTheProbe() {
        var cluster = startWith(1, StoreFault.SLOW);

        assertEquals(
                "", onNode1(cluster, backups -> backups.probe().map(_ -> true)).problem());
    }

    @Test
    void aDiscardWaitsForTheFirstCheck() {
        // node 2 cannot finish its check before node 1 has claimed the store
        var cluster = startWith(1, StoreFault.SLOW);

        var answer =
                asking(cluster, 2, new StorageQuery.Discard("", true, false)).get();

        assertInstanceOf(StorageAnswer.Discarded.class, answer, answer::toString);
    }

    /// Otherwise DeleteRecords would not wait for the upload.
    @Test
    void uploadsAreExpectedUntilTheFirstCheckFails() {
        var cluster = startWithHistory(inChecksOf(2, StoreFault.DROPPED));
        cluster.createTopic("orders");
        var reader = tieringOf(cluster, 2).reader();

        assertTrue(reader.expectsUploads());
        cluster.await("the check fails", () -> !reader.expectsUploads());
    }

    @Test
    void uploadsAreExpectedWhileDeletionsAreHeld() {
        var cluster = startWithHistory(inFirstComparisonsOf(2));
        cluster.createTopic("orders");
        var access = tieringOf(cluster, 2).context().access();
        cluster.await("the check passes", access.check()::hasPassed);
        var partition =
                new PartitionId(access.image().topic("orders").orElseThrow().id(), 0);

        access.holds().onListed(access.holds().all(), List.of(new Hold(Hold.Reason.MISSING, partition)));

        assertFalse(access.holds().isCurrent());
        assertTrue(tieringOf(cluster, 2).reader().expectsUploads());
    }

    /// A node that restores its cluster checks the store only afterwards.
    @Test
    void aLateFirstCheckGetsItsTime() {
        var cluster = new TieredCluster();
        var node = tieringOf(cluster, 2).context().access();
        var check = new StoreCheck(node.store(), node.config(), 0, node.shard(), node.context());
        var access = new StoreAccess(node.shard(), node.context(), node.store(), check, new Holds(), node.config(), 1);
        cluster.runFor(20_000);
        cluster.fail(request -> request.node() == 2, StoreFault.DROPPED);

        node.loop().execute(() -> check.start(node.image().clusterId()));
        cluster.runFor(100);

        assertTrue(access.isStarting());
    }

    /// The quorum returns from a snapshot after the node has checked it, and before the command arrives.
    @Test
    void theClockDoesNotReachAQuorumThatHasGoneBackMeanwhile() {
        var cluster = new TieredCluster();
        var snapshot = cluster.nodes.image();
        cluster.runFor(2_000);
        var node = tieringOf(cluster, 1).context().access();
        var own = node.context();
        var controller = new Controller(new KafkaConfigSchema());
        var decided = new ArrayList<ControllerResult>();
        var peers = new Peers() {
            private boolean isChecked;

            @Override
            public Promise<ControllerResponse> sendCommand(ControllerCommand command, Loop loop) {
                if (!isChecked) return own.peers().sendCommand(command, loop);
                decided.add(controller.decide(snapshot, command, 0));
                return Promise.completed(decided.getLast().response());
            }

            @Override
            public boolean mayAcknowledge(long index) {
                isChecked = true;
                return true;
            }

            @Override
            public boolean isLost(int id) {
                return false;
            }

            @Override
            public LeaderEndpoint leaderEndpoint(int id, Loop loop, String purpose) {
                return own.peers().leaderEndpoint(id, loop, purpose);
            }

            @Override
            public BrokerClient brokerClient(int id, Loop loop, String purpose) {
                return own.peers().brokerClient(id, loop, purpose);
            }
        };
        var context = new ShardContext(
                own.nodeId(),
                own.incarnation(),
                own.logDirectories(),
                own.codecs(),
                own.clock(),
                own.metrics(),
                own.topicValues(),
                own.serverValues(),
                peers);
        var access = new StoreAccess(node.shard(), context, node.store(), node.check(), node.holds(), node.config(), 1);

        node.loop()
                .execute(() -> access.advanceClock(new StoreClock(node.time().nowMs(), 0, 0))
                        .thenAccept(_ -> {}));

        cluster.await("the command arrives", () -> !decided.isEmpty());
        assertEquals(List.of(), decided.getFirst().records());
    }

    private static TieredCluster startWithHistory(Function<StoreRequest, StoreFault> faults) {
        var limits = new TieringConfig.Limits(100_000, Long.MAX_VALUE, Long.MAX_VALUE);
        return new TieredCluster(limits, Duration.ofDays(1), faults);
    }

    private static Function<StoreRequest, StoreFault> inFirstComparisonsOf(int node) {
        var listings = new AtomicInteger();
        return request -> {
            boolean isComparison = request.node() == node && request.key().startsWith(ObjectKeys.BACKUPS);
            return isComparison && listings.incrementAndGet() <= 60 ? StoreFault.THROTTLED : StoreFault.NONE;
        };
    }

    private static TieredCluster startWith(int node, StoreFault fault) {
        return new TieredCluster(100_000, inChecksOf(node, fault));
    }

    private static Function<StoreRequest, StoreFault> inChecksOf(int node, StoreFault fault) {
        return request -> {
            boolean isCheck =
                    request.key().startsWith(ObjectKeys.CHECKS) || request.key().equals(ObjectKeys.OWNER);
            return request.node() == node && isCheck ? fault : StoreFault.NONE;
        };
    }

    private static BrokerRuntime brokerOf(TieredCluster cluster, int node) {
        return Objects.requireNonNull(
                TestCluster.process(cluster.nodes.node(node)).brokerRuntime());
    }

    private static StorageQueries.Store storeOf(TieredCluster cluster, int node) {
        return Objects.requireNonNull(brokerOf(cluster, node).tiering()).forQueries();
    }

    private static ShardTiering tieringOf(TieredCluster cluster, int node) {
        return storeOf(cluster, node).loops().all().getFirst();
    }

    private static <T> Result<T> onNode1(TieredCluster cluster, Function<Backups, Task<T>> work) {
        var backups = storeOf(cluster, 1).backups();
        var result = new Promise<Result<T>>();
        backups.loop().execute(() -> work.apply(backups).thenAccept(result::complete));
        return cluster.client.await(result);
    }

    private static Supplier<StorageAnswer> asking(TieredCluster cluster, int node, StorageQuery query) {
        var store = storeOf(cluster, node);
        var access = tieringOf(cluster, node).context().access();
        var queries =
                new StorageQueries(access.context(), brokerOf(cluster, node).shards(), store);
        return () -> {
            var answer = new Promise<StorageAnswer>();
            access.loop()
                    .execute(() -> queries.answer(access.shard(), query, Access.UNLIMITED)
                            .thenAccept(answer::complete));
            return cluster.client.await(answer);
        };
    }

    private static StorageAnswer.Flushed flush(TieredCluster cluster) {
        var progress = asking(cluster, 1, new StorageQuery.Flush(1));
        for (int polls = 0; polls < 300; polls++) {
            var flushed = assertInstanceOf(StorageAnswer.Flushed.class, progress.get());
            if (flushed.isDone()) return flushed;
            cluster.runFor(100);
        }
        throw new AssertionError("the flush does not end");
    }
}
