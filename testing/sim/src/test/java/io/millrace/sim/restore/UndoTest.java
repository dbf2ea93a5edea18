package io.millrace.sim.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.Promise;
import io.millrace.model.Seeds;
import io.millrace.model.Split;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.client.SiteMember;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.store.StoreFault;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.wire.Partitioner;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Deletions and their restores on three simulated nodes, which upload nothing by themselves in that time.
@Tag("full")
class UndoTest {

    private static final TieringConfig CONFIG = new TieringConfig(
            Duration.ofHours(1),
            Duration.ofMinutes(10),
            Duration.ofDays(1),
            false,
            new TieringConfig.Limits(1 << 20, Long.MAX_VALUE, Long.MAX_VALUE),
            new TieringConfig.Sizes(2_000, 500, 3));

    /// A cluster with the topic `t`.
    static final class Shop {
        final SimBucket bucket = new SimBucket();
        final TestSites sites;
        final TestSite site;
        private long jobs;

        Shop(long seed, int partitions) {
            sites = new TestSites(seed);
            site = sites.start(3, bucket, CONFIG);
            create(partitions);
        }

        void create(int partitions) {
            site.createTopic(
                    "t",
                    partitions,
                    "retention.ms=-1",
                    "retention.bytes=-1",
                    "local.retention.ms=-1",
                    "segment.ms=3600000",
                    "segment.bytes=1048576");
            sites.runFor(1_000);
        }

        void delete() {
            sites.ok(site.admin.deleteTopic("t"));
        }

        /// @param deletedSinceMs null to merge
        StorageQuery job(@Nullable Long deletedSinceMs) {
            return new StorageQuery.RestoreTopic(++jobs, "t", "t", null, false, deletedSinceMs == null, deletedSinceMs);
        }

        StorageAnswer await(StorageQuery job) {
            return sites.until(
                            () -> Optional.ofNullable(
                                    sites.await(site.admin.storage(2, job)).found()),
                            found -> found.filter(answer -> !(answer instanceof StorageAnswer.RestoredTopic restored)
                                            || restored.isDone())
                                    .isPresent())
                    .orElseThrow();
        }

        /// Returns the warnings.
        String restore(@Nullable Long deletedSinceMs) {
            var answer = await(job(deletedSinceMs));
            return String.join(
                    "; ",
                    assertInstanceOf(StorageAnswer.RestoredTopic.class, answer, answer.toString())
                            .warnings());
        }

        void setStore(StoreFault fault) {
            bucket.setFaults(_ -> fault);
        }

        /// Writes a transaction with a record for each of twelve keys.
        List<String> writeKeys(String value, int partitions, boolean isCommit) {
            var producer = site.producer("writer");
            var records =
                    IntStream.range(0, 12).mapToObj(key -> key + "=" + value).toList();
            for (int index = 0; index < partitions; index++) {
                var batch = inPartition(records, index, partitions);
                if (!batch.isEmpty()) site.write(producer, "t", index, batch.toArray(String[]::new));
            }
            site.endTransaction(producer, isCommit);
            return records;
        }

        /// Sends each record once, until `isOver`.
        void keepWriting(List<String> acknowledged, BooleanSupplier isOver) {
            var client = new SiteClient(site.site, 2_000);
            var _ = Task.whileTrue(() -> !isOver.getAsBoolean(), () -> {
                var record = "r" + ++jobs;
                return client.produce("t", 0, client.batch(record).build(), null, false)
                        .asTask()
                        .then(outcome -> {
                            if (outcome.isOk()) acknowledged.add(record);
                            var pause = new Promise<Boolean>();
                            client.kafka.loop().schedule(20_000_000, () -> pause.complete(true));
                            return pause.asTask();
                        });
            });
        }
    }

    private static List<String> inPartition(List<String> records, int index, int partitions) {
        return records.stream()
                .filter(record -> Partitioner.CRC32.partitionOf(
                                StandardCharsets.UTF_8.encode(record.split("=", 2)[0]), partitions)
                        == index)
                .toList();
    }

    private static Map<String, List<String>> byKey(List<String> records) {
        return records.stream().collect(Collectors.groupingBy(record -> record.split("=", 2)[0]));
    }

    static void assertHas(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "2, 4", "4, 6"})
    void theRecordsOfALaterTopicFollowInThePartitionsOfTheirKeys(int partitions, int laterPartitions) {
        var shop = new Shop(1, partitions);
        var written = new ArrayList<>(shop.writeKeys("old", partitions, true));
        shop.delete();
        shop.create(laterPartitions);
        shop.writeKeys("aborted", laterPartitions, false);
        written.addAll(shop.writeKeys("new", laterPartitions, true));

        shop.restore(null);

        for (int index = 0; index < partitions; index++)
            assertEquals(byKey(inPartition(written, index, partitions)), byKey(shop.site.read("t", index)));
    }

    @Test
    void clientsCreateADeletedTopicWithThePartitionsToWhichItHadGrown() {
        var shop = new Shop(1, 2);
        shop.site.growInOrder("t", 4);
        shop.delete();

        MetadataResponseData response = shop.site.send(
                1, new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("t"))), 12);

        assertEquals(4, response.topics().find("t").partitions().size());
    }

    @Test
    void topicsThatHaveGrownInOrderComeBackInOrder() {
        var shop = new Shop(1, 2);
        shop.site.growInOrder("t", 4);
        var written = new ArrayList<>(shop.writeKeys("old", 4, true));
        shop.delete();
        shop.create(1);
        written.addAll(shop.writeKeys("before", 1, true));
        shop.site.growInOrder("t", 4);
        written.addAll(shop.writeKeys("after", 4, true));

        shop.restore(null);

        assertEquals(
                List.of(2, 2), shop.site.splits("t").stream().map(Split::from).toList());
        for (int index = 0; index < 4; index++)
            assertEquals(byKey(inPartition(written, index, 4)), byKey(shop.site.read("t", index)));
    }

    @Test
    void aGroupContinuesAtTheFirstRecordThatItHasNotCommitted() {
        var shop = new Shop(1, 1);
        var groups = List.of("current", "lagging", "stale", "stopped");
        shop.writeKeys("old", 1, true);
        for (var group : groups) shop.site.commit(group, "t", 0, group.equals("lagging") ? 5 : 12);
        shop.delete();
        shop.create(1);
        shop.site.write("t", 0, "a", "b", "c");
        for (var group : groups.subList(0, 3)) shop.site.commit(group, "t", 0, group.equals("stale") ? 12 : 2);

        assertHas("group lagging had not committed", shop.restore(null));

        assertEquals(
                List.of(15L, 5L, 13L, 13L),
                groups.stream().map(group -> shop.site.committed(group, "t", 0)).toList());
    }

    @Test
    void theReportTellsAnEmptyTopicFromRecordsThatTheStoreDidNotGet() {
        var shop = new Shop(1, 1);
        shop.delete();
        assertEquals("the topic was empty; no record is missing", shop.restore(null));

        shop.site.write("t", 0, "a", "b");
        shop.sites.runFor(6_000);
        shop.setStore(StoreFault.DROPPED);
        shop.delete();
        shop.setStore(StoreFault.NONE);

        assertHas("the 2 records at the offsets 0 to 1 are lost", shop.restore(null));
    }

    @Test
    void aLiveTopicThatCannotBeSavedIsNotReplaced() {
        var shop = new Shop(1, 1);
        shop.site.write("t", 0, "old");
        shop.delete();
        shop.site.createTopic("t", 1, "remote.storage.enable=false", "retention.ms=-1");
        shop.site.write("t", 0, "a");

        assertHas("stays as it is", shop.await(shop.job(null)).toString());

        shop.site.write("t", 0, "b");
        assertEquals(List.of("a", "b"), shop.site.read("t", 0));
    }

    @Test
    void recordsThatAShortRetentionHasDeletedOneByOneComeBack() {
        var shop = new Shop(1, 1);
        shop.sites.ok(shop.site.admin.setConfig("t", "local.retention.ms", "-2"));
        shop.sites.ok(shop.site.admin.setConfig("t", "retention.ms", "30"));
        for (var record : List.of("a", "b", "c")) {
            long offset = shop.site.write("t", 0, record);
            shop.sites.runFor(32_000);
            assertEquals(offset + 1, shop.site.startOffset("t", 0));
        }

        assertHas("retention.ms is set from 30 to -1", shop.restore(0L));

        shop.sites.runFor(3_000);
        assertEquals(List.of("a", "b", "c"), shop.site.read("t", 0));
    }

    @Test
    void aCopyFromJustBeforeAPurgeHasTheLastRecords() {
        var shop = new Shop(1, 1);
        shop.site.write("t", 0, "a");
        shop.await(new StorageQuery.Flush(0));
        shop.sites.runFor(3_000);
        shop.site.write("t", 0, "b");
        shop.sites.runFor(1_000);
        long atMs = shop.site.client.kafka.wallMs();
        shop.sites.ok(shop.site.admin.deleteRecords("t", 0, 2));

        shop.await(new StorageQuery.RestoreTopic(0, "t", "copy", atMs, false));

        assertEquals(List.of("a", "b"), shop.site.read("copy", 0));
    }

    @Test
    void aRunningConsumerWithoutEpochsIsLedToTheFirstRecordOfTheNextTopic() {
        var shop = new Shop(1, 1);
        shop.site.join(SiteMember.Kind.CONSUMER, "g", "t");
        shop.delete();
        shop.create(1);
        shop.site.write("t", 0, "a");
        int leader = shop.site.partition("t", 0).leader();
        var position = new FetchRequestData.FetchPartition().setFetchOffset(100);
        var fetch = new FetchRequestData()
                .setTopics(
                        List.of(new FetchRequestData.FetchTopic().setTopic("t").setPartitions(List.of(position))));

        shop.site.send(leader, fetch, 11);

        assertEquals(List.of(0L, 1L), List.of(shop.site.endOffset("t", 0), shop.site.endOffset("t", 0)));
        assertEquals(0, shop.site.committed("g", "t", 0));
        assertEquals(-1, shop.site.committed("other", "t", 0));
    }

    @Test
    void aTransactionThatHasBegunEndsBeforeTheDeletionAndNoOtherBegins() {
        var shop = new Shop(1, 2);
        var early = shop.site.producer("early");
        var late = shop.site.producer("late");
        shop.site.write(early, "t", 0, "a");
        shop.site.write("t", 0, "plain");
        var deleted = shop.site.admin.deleteTopic("t");
        shop.sites.runFor(500);

        var refused = late.send(new SiteClient(shop.site.site, 1_000), "t", 1, "late");
        shop.site.write(early, "t", 1, "b");
        shop.site.endTransaction(early, true);
        shop.sites.ok(deleted);
        assertFalse(shop.sites.await(refused).isOk());

        assertEquals("", shop.restore(null));
        assertEquals(
                List.of(List.of("a", "plain"), List.of("b")), List.of(shop.site.read("t", 0), shop.site.read("t", 1)));
    }

    @Test
    void theSettingsOfALaterTopicHoldUnlessTheyDeleteRecords() {
        var shop = new Shop(1, 1);
        shop.delete();
        shop.site.createTopic("t", 1, "retention.ms=86400000", "max.message.bytes=777");

        assertHas("retention.ms=86400000 of the later topic is not kept", shop.restore(null));

        var settings = shop.site.site.image().config(ConfigResource.topic("t"));
        assertEquals("-1 777", settings.get("retention.ms") + " " + settings.get("max.message.bytes"));
    }

    static IntStream seeds() {
        return IntStream.range(0, Seeds.count(50));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noAcknowledgedRecordIsLostWhenANodeDiesDuringTheRestore(int seed) {
        var random = new SplittableRandom(seed);
        var shop = new Shop(seed, 1);
        var acknowledged = new ArrayList<String>();
        var isOver = new AtomicBoolean();
        shop.keepWriting(acknowledged, isOver::get);
        shop.sites.until("some records", () -> acknowledged.size() > 10);
        Long sinceMs = seed % 2 == 0 ? null : 0L;
        if (sinceMs == null) {
            shop.delete();
            shop.create(1);
        } else shop.sites.ok(shop.site.admin.deleteRecords("t", 0, 1 + random.nextInt(10)));

        var first = shop.job(sinceMs);
        var _ = shop.site.admin.storage(2, first);
        shop.sites.runFor(random.nextInt(2_500));
        shop.site.kill(1 + random.nextInt(3));
        shop.sites.runFor(random.nextInt(5_000));
        shop.site.restart();
        shop.await(first);
        shop.sites.runFor(5_000);
        var repeated = shop.await(shop.job(sinceMs));
        isOver.set(true);
        shop.site.write("t", 0, "last");

        var read = new ArrayList<>(shop.site.read("t", 0));
        read.retainAll(acknowledged);
        assertEquals(acknowledged, read, repeated.toString());
        shop.sites.untilEquals(
                List.of(), () -> shop.site.site.image().remoteLogs().undo().locks());
    }
}
