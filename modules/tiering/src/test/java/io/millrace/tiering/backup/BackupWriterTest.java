package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackedUpCluster.group;
import static io.millrace.tiering.backup.BackedUpCluster.schema;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Result;
import io.millrace.store.RetryingStore;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class BackupWriterTest {

    private static final TieringConfig CONFIG = new TieringConfig(
            Duration.ofSeconds(1),
            Duration.ofSeconds(9),
            Duration.ZERO,
            false,
            new TieringConfig.Limits(1, 1, 1),
            TieringConfig.Sizes.DEFAULT);

    private final Holds holds = new Holds();
    private final MemoryStore store = new MemoryStore();
    private final BackedUpCluster cluster = new BackedUpCluster("ours");
    private final BackupWriter writer = writerOf(cluster);
    private boolean isOwner = true;
    private long nowMs;

    BackupWriterTest() {
        holds.onCompared(null);
        holds.onListed(holds.all(), List.of());
    }

    private BackupWriter writerOf(BackedUpCluster of) {
        return new BackupWriter(
                store.backups(),
                of,
                new SchemaLog(of, FileThread.CALLER),
                new BackupWriter.Permissions(() -> isOwner, () -> isOwner, holds),
                CONFIG,
                1,
                UnaryOperator.identity());
    }

    private Result<StoreClock> backUp(BackupWriter with) {
        cluster.setClock(++nowMs);
        return with.backUp(() -> 1_000 + nowMs).result().value();
    }

    private StoredBackups.Search search() {
        var candidates = BackupKey.candidates(
                store.objects.keySet().stream()
                        .flatMap(key -> BackupKey.parse(key).stream())
                        .toList(),
                "ours");
        return ((Result.Success<StoredBackups.Search>)
                        store.backups().readNewest(candidates).result().value())
                .value();
    }

    private Backup newest() {
        return Objects.requireNonNull(search().backup());
    }

    @Test
    void aBackupIsNotDatedBeforeItsWaitForTheStore() {
        cluster.setClock(1);

        writer.backUp(() -> store.listings == 0 ? 1_000 : 61_000);

        assertEquals(61_000, newest().wallMs());
    }

    @Test
    void aFailedWriteIsNotRepeatedAfterATakeOver() {
        backUp(writer);
        var backup = newest();
        var key = BackupKey.parse(store.objects.firstKey()).orElseThrow();
        store.objects.clear();
        store.failsPut = () -> {
            boolean isFirst = isOwner;
            isOwner = false;
            return isFirst;
        };
        var withoutDelays = new RetryingStore.Scheduler() {
            @Override
            public long nowNs() {
                return 0;
            }

            @Override
            public void schedule(long delayNs, Executor loop, Runnable task) {
                loop.execute(task);
            }
        };
        var retrying = new RetryingStore(store, withoutDelays, Duration.ofSeconds(10), 1);

        var written = new StoredBackups(retrying, Runnable::run, FileThread.CALLER).write(key, backup, () -> isOwner);

        assertInstanceOf(Result.Failed.class, written.result().value());
        assertEquals(Set.of(), store.objects.keySet());
    }

    @Test
    void aBackupHasTheImageTheOffsetsAndTheLastSchemaOfEachKey() {
        cluster.offsets.putAll(Map.of("billing", 5L, "share-workers", 3L));
        cluster.schemaLog.addAll(List.of(schema("a", "1"), schema("b", "2"), schema("a", null)));

        assertEquals(Result.of(new StoreClock(0, 1, 1_001)), backUp(writer));

        assertEquals(cluster.image().hash(), newest().image().hash());
        assertEquals(cluster.topicDefaults(), newest().topicDefaults());
        assertEquals(List.of(group("billing", 5), group("share-workers", 3)), newest().groups());
        assertEquals(
                List.of(schema("b", "2"), schema("a", null)), newest().schemas().records());
    }

    @Test
    void schemasAreReadAgainOnlyIfTheirTopicHasGrown() {
        cluster.schemaLog.add(schema("a", "1"));
        backUp(writer);
        backUp(writer);
        assertEquals(1, cluster.fetches);

        cluster.schemaLog.add(schema("b", "2"));
        backUp(writer);
        assertEquals(cluster.schemaLog, newest().schemas().records());
    }

    @Test
    void anotherNodeKeepsTheOlderStateOfWhatItCannotCollect() {
        cluster.offsets.putAll(
                Map.of("billing", 5L, "deleted", 1L, "loading", 2L, "share-gone", 1L, "share-unreadable", 3L));
        cluster.schemaLog.add(schema("a", "1"));
        backUp(writer);
        cluster.offsets.putAll(Map.of("billing", 6L, "loading", 9L, "share-unreadable", -1L));
        cluster.offsets.keySet().removeAll(List.of("deleted", "share-gone"));
        cluster.loading.add("loading");
        var expected = List.of(group("billing", 6), group("loading", 2), group("share-unreadable", 3));

        backUp(writerOf(cluster));
        assertEquals(expected, newest().groups());

        cluster.isDown = true;
        backUp(writerOf(cluster));
        assertEquals(nowMs, newest().image().remoteLogs().clock().nowMs());
        assertEquals(expected, newest().groups());
        assertEquals(cluster.schemaLog, newest().schemas().records());
    }

    @Test
    void noBackupIsTakenWhileThePreviousOneCannotBeRead() {
        backUp(writer);
        store.failsReads = true;
        store.onPut = _ -> fail("it would lack what cannot be collected");

        assertInstanceOf(Result.Failed.class, backUp(writerOf(cluster)));
    }

    @Test
    void theNewestGenerationsAreKeptAndALatePutDoesNoHarm() {
        backUp(writer);
        var first = store.objects.firstEntry();
        for (int i = 0; i < 10; i++) backUp(writer);
        assertEquals(BackupRetention.GENERATIONS, store.objects.size());

        store.objects.put(first.getKey(), first.getValue());
        assertEquals(1_000 + nowMs, newest().wallMs());
        backUp(writer);
        assertFalse(store.objects.containsKey(first.getKey()));
    }

    @Test
    void backupsThatAreStoredWronglyNeitherCountNorDisplaceGoodOnes() {
        backUp(writer);
        var good = Set.copyOf(store.objects.keySet());
        store.onPut = bytes -> Arrays.copyOf(bytes, bytes.length - 1);

        for (int i = 0; i < 10; i++) assertInstanceOf(Result.Failed.class, backUp(writer));

        assertEquals(good, store.objects.keySet());
    }

    @Test
    void theBackupBeforeADamagedOneIsRead() {
        backUp(writer);
        backUp(writer);
        store.objects.lastEntry().getValue()[20] ^= 1;

        assertEquals(1_001, newest().wallMs());
        assertEquals(List.of(store.objects.lastKey() + ": its checksum is wrong"), search().damaged());
    }

    @Test
    void aClockThatHasGoneBackStaysBeforeTheNewestBackup() {
        nowMs = 100;
        backUp(writer);
        nowMs = 50;

        assertEquals(Result.of(StoreClock.NONE), backUp(writerOf(cluster)));
        assertFalse(holds.isCurrent());
        assertEquals(1, store.objects.size());
    }

    @Test
    void aClusterThatHasLostTheStoreWritesAndDeletesNothing() {
        backUp(writer);
        var before = Set.copyOf(store.objects.keySet());
        isOwner = false;

        assertInstanceOf(Result.Failed.class, backUp(writer));
        assertEquals(before, store.objects.keySet());
    }

    @Test
    void theBackupsOfThePredecessorCountOnlyUntilThereIsANewOneButStay() {
        var lost = new BackedUpCluster("lost");
        lost.offsets.put("billing", 5L);
        lost.setClock(500);
        writerOf(lost).backUp(() -> 1);
        assertEquals("lost", newest().image().clusterId());
        cluster.isDown = true;

        backUp(writer);
        assertEquals(List.of(group("billing", 0)), newest().groups(), "as the restore has written them");
        assertEquals("ours", newest().image().clusterId());
        assertEquals(2, store.objects.size());

        nowMs = 10_501;
        backUp(writer);
        assertTrue(store.objects.keySet().stream().anyMatch(key -> key.startsWith("backups/lost/")));
    }

    @Test
    void aRecoveredClusterLeavesTheBackupsOfTheLostQuorumAlone() {
        backUp(writer);
        var before = Set.copyOf(store.objects.keySet());
        cluster.apply(new MetadataRecord.RecoveryIndexSet(1));

        for (int i = 0; i < 10; i++) backUp(writer);

        assertEquals(before, store.objects.keySet());
    }
}
