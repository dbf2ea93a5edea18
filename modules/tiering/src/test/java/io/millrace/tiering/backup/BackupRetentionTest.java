package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.Result;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackupRetentionTest {

    private static final long MINUTE_MS = 60_000;
    private static final int DAY = 1_440;

    private final MemoryStore store = new MemoryStore();
    private final BackedUpCluster cluster = new BackedUpCluster("ours");
    private final Holds holds = new Holds();
    private final List<BackupKey> backups = new ArrayList<>();
    private long minute;

    BackupRetentionTest() {
        holds.onCompared(null);
        holds.onListed(holds.all(), List.of());
    }

    private BackupRetention process(Duration history) {
        return new BackupRetention(
                store.backups(),
                holds,
                new TieringConfig(
                        Duration.ofMinutes(5),
                        Duration.ofMinutes(10),
                        history,
                        false,
                        new TieringConfig.Limits(1, 1, 1),
                        TieringConfig.Sizes.DEFAULT));
    }

    /// Takes a backup every minute, and returns the minutes of those that are left.
    private List<Long> run(BackupRetention retention, int minutes) {
        for (int i = 0; i < minutes; i++) {
            minute++;
            var key = new BackupKey("ours", minute * MINUTE_MS, minute, minute, 1);
            backups.removeAll(((Result.Success<List<BackupKey>>) retention
                            .obsolete(backups, key, cluster.image())
                            .result()
                            .value())
                    .value());
            backups.add(key);
        }
        return backups.stream().map(BackupKey::wallMs).toList();
    }

    @Test
    void aDayHasAPointEveryFiveMinutes() {
        var expected = LongStream.rangeClosed(101, DAY + 100)
                .filter(each -> each % 5 == 0 || each > DAY + 95)
                .boxed()
                .toList();
        assertEquals(expected, run(process(Duration.ofDays(1)), DAY + 100));
    }

    @Test
    void theLastBackupOfADeletedTopicStaysAsLongAsItsObjectsAlsoAfterARestart() {
        var retention = process(Duration.ZERO);
        run(retention, 3);
        cluster.apply(new MetadataRecord.TopicDeleted(BackedUpCluster.ORDERS.topicId()));
        run(retention, 2);
        var restarted = process(Duration.ZERO);
        assertEquals(3, run(restarted, 7).getFirst());
        assertEquals(List.of(16L, 17L, 18L, 19L, 20L), run(restarted, 8));
    }

    @Test
    void theBackupOfAFlushIsNotThinnedOut() {
        var retention = process(Duration.ofDays(1));
        run(retention, 3);
        retention.pinLast();
        assertEquals(List.of(1L, 3L, 5L), run(retention, 20).subList(0, 3));
    }

    @Test
    void theFirstBackupOfAPartitionIsNotThinnedOut() {
        var retention = process(Duration.ofDays(1));
        run(retention, 2);
        var topic = cluster.image().topic(BackedUpCluster.ORDERS.topicId()).orElseThrow();
        cluster.apply(new MetadataRecord.PartitionCreated(
                topic.id(), topic.partitions().size(), topic.partitions().getFirst()));
        assertEquals(List.of(1L, 3L, 5L), run(retention, 20).subList(0, 3));
    }

    @Test
    void aHoldKeepsTheBackupsBeforeItButLetsNoneAccumulate() {
        var retention = process(Duration.ZERO);
        run(retention, 2);
        holds.onListed(holds.all(), List.of(new Hold(Hold.Reason.MISSING, BackedUpCluster.ORDERS)));
        assertEquals(List.of(1L, 2L, 3L, 96L, 97L, 98L, 99L, 100L), run(retention, 98));
    }

    @Test
    void theNewestOfManyThousandBackupsIsFound() {
        for (int i = 1; i <= 10_001; i++) store.objects.put(new BackupKey("ours", i, i, i, 1).toString(), new byte[0]);
        assertEquals(
                Result.of(10_001L),
                store.backups()
                        .contents()
                        .result()
                        .value()
                        .map(contents -> contents.candidates().getFirst().index()));
    }
}
