package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.model.Result;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.store.StoreFault;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What keeps objects in the store after the cluster has retired them: a missing object, or a history of backups.
@Tag("full")
class HeldDeletionTest {

    private static final int HISTORY_MS = 8_000;

    private static TieredCluster cluster(int historyMs) {
        var cluster = new TieredCluster(
                new TieringConfig.Limits(100_000, Long.MAX_VALUE, Long.MAX_VALUE),
                Duration.ofMillis(historyMs),
                _ -> StoreFault.NONE);
        cluster.createColdTopic("orders", 3);
        return cluster;
    }

    private static String firstLog(TieredCluster cluster) {
        return cluster.bucket.keys(ObjectKeys.TOPICS).stream()
                .filter(ObjectKeys.Kind.LOG::matches)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aMissingObjectStopsDeletionInAllTopicsUntilItIsBack() {
        var cluster = cluster(0);
        cluster.settle();
        var key = firstLog(cluster);
        var bytes = Objects.requireNonNull(cluster.bucket.peek(key));
        cluster.createColdTopic("clicks", 3);
        cluster.bucket.lose(key);
        cluster.await(
                "there is a hold", () -> !cluster.bucket.keys(ObjectKeys.HOLDS).isEmpty());

        var before = cluster.objects();
        cluster.client.deleteRecords("clicks", 3);
        cluster.nodes.node(2).host().kill();
        cluster.runFor(5_000);
        assertEquals(before, cluster.objects());

        cluster.nodes.node(2).start();
        cluster.bucket.receive(key, bytes);
        cluster.settle();
        assertEquals(Set.of(), cluster.bucket.keys(ObjectKeys.HOLDS));
    }

    @Test
    void theRecordsOfAMissingObjectAreGivenUpOnlyOnRequest() {
        var cluster = cluster(0);
        cluster.settle();
        var lost =
                cluster.objects().stream().filter(ObjectKeys.Kind.LOG::matches).toList();
        cluster.write("orders", 2);
        cluster.awaitCold("orders");
        cluster.stopChecks();
        lost.forEach(cluster.bucket::lose);
        cluster.await(
                "there is a hold", () -> !cluster.bucket.keys(ObjectKeys.HOLDS).isEmpty());

        assertInstanceOf(Result.Failed.class, discard(cluster, false));
        assertEquals(Result.of(new StorageAnswer.Discarded(1, 0, 0, 3)), discard(cluster, true));
        cluster.await(
                "the hold has ended",
                () -> cluster.bucket.keys(ObjectKeys.HOLDS).isEmpty());
        assertEquals(List.of(3L, 4L), cluster.client.readAll("orders", 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDiscardUploadsAgainWhatTheDiskHas(boolean isPaused) {
        var cluster = cluster(0);
        cluster.set("orders", "local.retention.ms", "3600000");
        cluster.settle();
        var olderBucket = cluster.bucket.contents().tailMap(ObjectKeys.TOPICS);
        cluster.write("orders", 2);
        cluster.settle();
        if (isPaused) {
            cluster.set("orders", "local.retention.ms", "-2");
            cluster.set("orders", "remote.log.copy.disable", "true");
            cluster.await(
                    "uploads are paused",
                    () -> !cluster.leader("orders").tiers().isCopying());
        }
        cluster.stopChecks();
        cluster.objects().forEach(cluster.bucket::lose);
        olderBucket.forEach(cluster.bucket::receive);

        assertEquals(Result.of(new StorageAnswer.Discarded(1, 0, 0, 0)), discard(cluster, false));
        cluster.set("orders", "remote.log.copy.disable", "false");
        cluster.set("orders", "local.retention.ms", "0");
        cluster.awaitCold("orders");
        cluster.runFor(2_000);
        assertEquals(List.of(0L, 1L, 2L, 3L, 4L), cluster.client.readAll("orders", 0));
    }

    @Test
    void objectsFromBeforeACompactionAreCompactedAgainAfterARepair() {
        var cluster = new TieredCluster();
        cluster.createTopic("orders", "cleanup.policy=compact", "min.compaction.lag.ms=3600000");
        for (var key : List.of("a", "a", "b")) cluster.write("orders", new BatchBuilder(), key);
        cluster.awaitCold("orders");
        var olderBucket = cluster.bucket.contents().tailMap(ObjectKeys.TOPICS);
        cluster.set("orders", "min.compaction.lag.ms", "0");
        cluster.await("a compaction", () -> cluster.remote("orders").firstLocalOffset() == 3);
        cluster.stopChecks();
        cluster.objects().forEach(cluster.bucket::lose);
        olderBucket.forEach(cluster.bucket::receive);

        assertEquals(Result.of(new StorageAnswer.Discarded(1, 0, 0, 0)), discard(cluster, false));
        cluster.runFor(3_000);
        assertEquals(List.of(1L, 2L), cluster.client.readAll("orders", 0));
    }

    private static Result<StorageAnswer.Discarded> discard(TieredCluster cluster, boolean includesMissing) {
        var query = new StorageQuery.Discard("orders", false, includesMissing);
        return cluster.client
                .await(TieringRun.discard(List.of(cluster.nodes.node(2)), query).getFirst())
                .getFirst();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void objectsStayForTheHistoryAlthoughNodesRestartMoreOften(boolean deletesTopic) {
        var cluster = cluster(HISTORY_MS);
        var before = cluster.objects();
        long deletedMs = cluster.nodes.image().remoteLogs().clock().nowMs();
        if (deletesTopic) cluster.submit(new DeleteTopics(List.of(new TopicRef.ByName("orders"))));
        else cluster.client.deleteRecords("orders", 3);

        for (int restarts = 0; restarts < 8 && !cluster.objects().isEmpty(); restarts++) {
            cluster.runFor(HISTORY_MS / 2);
            if (cluster.nodes.image().remoteLogs().clock().nowMs() < deletedMs + HISTORY_MS)
                assertEquals(before, cluster.objects());
            cluster.nodes.nodes.forEach(node -> node.host().kill());
            cluster.nodes.nodes.forEach(ClusterNode::start);
        }
        assertEquals(Set.of(), cluster.objects());
    }
}
