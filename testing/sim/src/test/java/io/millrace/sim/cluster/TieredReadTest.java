package io.millrace.sim.cluster;

import static io.millrace.sim.cluster.TieredCluster.requestsOf;
import static io.millrace.sim.store.StoreRequest.Method.GET;
import static io.millrace.sim.store.StoreRequest.Method.PUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.EpochEnd;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.model.record.TransactionMarker;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads from the store under the failures that other systems have had, and what must not wait for the store.
@Tag("full")
class TieredReadTest {

    private static final String TOPIC = "orders";
    private static final Predicate<StoreRequest> DOWNLOADS = requestsOf(GET, ".log");

    private TieredCluster cluster = new TieredCluster();

    @Test
    void oneFetchServesSeveralColdPartitionsWithinItsSize() {
        var topics = new String[] {"a", "b", "c"};
        for (var topic : topics) cluster.createTopic(topic);
        for (var topic : topics) cluster.write(topic, 10);
        for (var topic : topics) cluster.awaitCold(topic);

        var all = fetchSizes(cluster.client.request(0, topics).setMinBytes(1_000));
        assertTrue(all.stream().allMatch(bytes -> bytes > 0 && bytes <= TieredClient.MAX_BYTES), all::toString);
        var limited = fetchSizes(cluster.client.request(5, topics).setMaxBytes(400));
        int total = limited.stream().mapToInt(Integer::intValue).sum();
        assertTrue(total > 0 && total <= 400, limited::toString);
    }

    @Test
    void uploadsAndDownloadsKeepToTheirRates() {
        cluster = new TieredCluster(new TieringConfig.Limits(100_000, 400, 600), _ -> StoreFault.NONE);
        cluster.createTopic(TOPIC);
        long startNs = cluster.nodes.simulation.eventQueue().nowNs();
        cluster.write(TOPIC, 40); // of more than 120 bytes each
        cluster.awaitCold(TOPIC);
        long uploadedNs = cluster.nodes.simulation.eventQueue().nowNs();
        assertTrue(uploadedNs - startNs > 12e9);

        assertEquals(40, cluster.client.readAll(TOPIC, 0).size());
        assertTrue(cluster.nodes.simulation.eventQueue().nowNs() - uploadedNs > 8e9);
    }

    private List<Integer> fetchSizes(FetchRequestData request) {
        return cluster.client.await(cluster.client.startFetch("a", request)).stream()
                .map(FetchResponse::recordsSize)
                .toList();
    }

    /// The checks of the simulation limit the downloads that run at once, and the size of the cache.
    @ParameterizedTest
    @ValueSource(longs = {TieredCluster.CHUNK_BYTES, 100_000})
    void manyReadersMakeProgressWithinTheLimitsOfCacheAndMemory(long cacheBytes) {
        cluster = new TieredCluster(cacheBytes, _ -> StoreFault.NONE);
        cluster.createColdTopic(TOPIC, 200);
        cluster.requests.clear();
        var waiting = new TreeMap<Integer, TieredClient>();
        for (int i = 1; i < 40; i++) waiting.put(5 * i, new TieredClient(cluster.nodes, i));
        for (int round = 0; round < 40; round++) {
            var fetches = new TreeMap<Integer, Promise<List<PartitionData>>>();
            waiting.forEach(
                    (offset, client) -> fetches.put(offset, client.startFetch(TOPIC, client.request(offset, TOPIC))));
            fetches.forEach((offset, fetch) -> {
                if (FetchResponse.recordsSize(cluster.client.await(fetch).getFirst()) > 0) waiting.remove(offset);
            });
        }
        assertEquals(Set.of(), waiting.keySet());
        var downloads = cluster.requests.stream().filter(DOWNLOADS).count();
        assertTrue(downloads <= 2 * 40, downloads + " downloads of 40 chunks");
    }

    @Test
    void readersOfMorePartitionsThanHaveRoomForTheirManifestsMakeProgress() {
        var topics = IntStream.range(0, 12).mapToObj(i -> "topic-" + i).toArray(String[]::new);
        for (var topic : topics) cluster.createTopic(topic);
        for (var topic : topics) cluster.write(topic, 70);
        cluster.settle();
        cluster.fail(request -> request.key().startsWith(ObjectKeys.TOPICS), StoreFault.SLOW);

        var waiting = new TreeSet<>(List.of(topics));
        for (int round = 0; round < 20 && !waiting.isEmpty(); round++) {
            var fetched =
                    cluster.client.await(cluster.client.startFetch(topics[0], cluster.client.request(35, topics)));
            for (int i = 0; i < topics.length; i++)
                if (FetchResponse.recordsSize(fetched.get(i)) > 0) waiting.remove(topics[i]);
            cluster.runFor(500);
        }
        assertEquals(Set.of(), waiting);
    }

    @Test
    void theEndOfALeaderEpochIsKnownWhenOnlyTheStoreHasItsRecords() {
        cluster.createColdTopic(TOPIC, 20);
        int first = cluster.nodes.partition(TOPIC).leaderEpoch();
        cluster.nodes.node(2).host().kill();
        cluster.awaitLeader(TOPIC, 3);
        cluster.nodes.node(2).start();
        cluster.settle();
        cluster.write(TOPIC, 10);
        cluster.awaitCold(TOPIC);
        cluster.runFor(500);
        cluster.write(TOPIC, 10);
        cluster.awaitCold(TOPIC);
        cluster.client.deleteRecords(TOPIC, 15);
        cluster.runFor(2_000);
        assertEquals(new EpochEnd(first, 20), cluster.client.endOfEpoch(TOPIC, first));

        cluster.fail(_ -> true, StoreFault.DROPPED);
        cluster.nodes.node(3).host().kill();
        cluster.awaitLeader(TOPIC, 2);
        assertTrue(cluster.client.endOfEpoch(TOPIC, first).endOffset() >= 30, "only the disk is known now");
        cluster.heal();
        cluster.runFor(10_000);
        assertEquals(new EpochEnd(first, 20), cluster.client.endOfEpoch(TOPIC, first));
    }

    @Test
    void aReaderDoesNotWaitForChunksThatWereReadAheadOrInPart() {
        cluster = new TieredCluster(2_500, _ -> StoreFault.NONE);
        cluster.createColdTopic(TOPIC, 200);
        long startMs = cluster.nodes.simulation.eventQueue().elapsedMs();
        for (long offset = 180; offset >= 0; offset -= 20) {
            var request = cluster.client.request(offset, TOPIC).setMaxBytes(1);
            assertTrue(
                    FetchResponse.recordsSize(cluster.client
                                    .await(cluster.client.startFetch(TOPIC, request))
                                    .getFirst())
                            > 0,
                    "at offset " + offset);
        }
        long tookMs = cluster.nodes.simulation.eventQueue().elapsedMs() - startMs;
        assertTrue(tookMs < 1_500, tookMs + " ms");
    }

    @Test
    void aDownloadOutlivesTheFetchesThatTimeOut() {
        cluster.createColdTopic(TOPIC, 3);
        cluster.requests.clear();
        cluster.fail(DOWNLOADS, StoreFault.SLOW);
        int fetches = 0;
        for (int bytes = 0; bytes == 0 && fetches < 1_000; fetches++) {
            var fetch = cluster.client.startFetch(
                    TOPIC, cluster.client.request(0, TOPIC).setMaxWaitMs(5));
            bytes = FetchResponse.recordsSize(cluster.client.await(fetch).getFirst());
        }
        assertTrue(fetches > 1 && fetches < 1_000, fetches + " fetches");
        assertEquals(1, cluster.requests.stream().filter(DOWNLOADS).count());
    }

    @Test
    void aTransactionIsKnownAsAbortedWithoutTheObjectOfItsMarker() {
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, new BatchBuilder().producer(7, (short) 0, 0).transactional(), "aborted");
        cluster.write(TOPIC, 100);
        cluster.append(TOPIC, new TransactionMarker(false, 0).toBatch(7, (short) 0, TieredCluster.timeOf(101)));
        cluster.awaitCold(TOPIC);
        var marker = cluster.requests.stream()
                .filter(requestsOf(PUT, ".log"))
                .toList()
                .getLast()
                .key();
        cluster.fail(request -> request.key().equals(marker), StoreFault.DROPPED);

        var expected =
                new FetchResponseData.AbortedTransaction().setProducerId(7).setFirstOffset(0);
        assertEquals(List.of(expected), cluster.client.fetch(TOPIC, 0).abortedTransactions());
    }

    @Test
    void aLookUpFindsEveryTimeOnBothSidesOfTheBorderAndAfterADeletion() {
        cluster.createColdTopic(TOPIC, 30);
        cluster.fail(requestsOf(PUT, ".log"), StoreFault.THROTTLED);
        cluster.write(TOPIC, 5);
        cluster.client.deleteRecords(TOPIC, 11);
        for (long offset = 0; offset < 35; offset++)
            assertEquals(Math.max(11, offset), cluster.client.offsetOf(TOPIC, TieredCluster.timeOf(offset) - 1));
        assertEquals(-1, cluster.client.offsetOf(TOPIC, TieredCluster.timeOf(35)));
        assertEquals(30, cluster.client.offsetOf(TOPIC, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP));
        assertEquals(29, cluster.client.offsetOf(TOPIC, ListOffsetsRequest.LATEST_TIERED_TIMESTAMP));
    }

    @Test
    void lookUpsThatWaitForTheStoreDelayNothingElse() {
        cluster.createColdTopic(TOPIC, 10);
        cluster.fail(_ -> true, StoreFault.DROPPED);
        var lookUps = IntStream.rangeClosed(1, 20)
                .mapToObj(i -> new TieredClient(cluster.nodes, i).startLookUp(TOPIC, 0))
                .toList();
        cluster.runFor(50);
        cluster.write(TOPIC, 2);
        assertEquals(List.of(10L, 11L), cluster.client.readAll(TOPIC, 10));
        assertTrue(lookUps.stream().noneMatch(Promise::isDone));
        for (var lookUp : lookUps)
            assertInstanceOf(
                    RetriableException.class,
                    Errors.forCode(cluster.client.await(lookUp).errorCode()).exception());
    }

    @Test
    void aFetchInAGapOfCompactionContinuesInTheNextObject() {
        cluster.createTopic(TOPIC, "cleanup.policy=compact", "min.cleanable.dirty.ratio=0.01");
        for (int i = 0; i < 60; i++) cluster.write(TOPIC, new BatchBuilder(), i % 6 == 0 ? "key " + i : "same");
        cluster.await("all is compacted", () -> cluster.remote(TOPIC).firstLocalOffset() == 60);
        var kept = LongStream.range(0, 60)
                .filter(offset -> offset % 6 == 0 || offset == 59)
                .boxed()
                .toList();
        for (long first : TieredUploadTest.offsets(0, 60))
            assertEquals(
                    kept.stream().filter(offset -> offset >= first).toList(), cluster.client.readAll(TOPIC, first));
    }

    @Test
    void anIdleTopicIsCompactedToItsEnd() {
        cluster.createTopic(TOPIC, "cleanup.policy=compact", "segment.ms=20000", "delete.retention.ms=1000");
        for (int i = 0; i < 10; i++) cluster.write(TOPIC, new BatchBuilder(), "key " + i);
        cluster.runFor(40_000);
        cluster.write(TOPIC, new BatchBuilder(), "key 0");
        cluster.runFor(40_000);
        assertEquals(TieredUploadTest.offsets(1, 11), cluster.client.readAll(TOPIC, 0));
    }

    @Test
    void aCorruptDownloadIsNeitherServedNorKept() {
        cluster.createColdTopic(TOPIC, 3);
        cluster.fail(DOWNLOADS, StoreFault.CORRUPTED);
        assertEquals(0, FetchResponse.recordsSize(cluster.client.fetch(TOPIC, 0)));
        cluster.heal();
        cluster.runFor(3_000);
        assertEquals(List.of(0L, 1L, 2L), cluster.client.readAll(TOPIC, 0));
    }

    @Test
    void aLostObjectIsCorruptionAndNotADeletion() {
        cluster.createColdTopic(TOPIC, 3);
        cluster.objects().stream().filter(key -> key.endsWith(".log")).forEach(cluster.bucket::lose);
        var codes = new LinkedHashSet<Errors>();
        for (int i = 0; i < 200 && !codes.contains(Errors.CORRUPT_MESSAGE); i++) {
            codes.add(Errors.forCode(cluster.client.fetch(TOPIC, 0).errorCode()));
            cluster.runFor(500);
        }
        assertTrue(
                codes.contains(Errors.CORRUPT_MESSAGE) && !codes.contains(Errors.OFFSET_OUT_OF_RANGE), codes::toString);
    }

    @Test
    void aViewReturnsTheRecordsBeforeAnObjectThatCannotBeRead() {
        cluster.createTopic(TOPIC);
        var tagged = new LogRecord(0, 1, null, null, List.of(new Header("tag", UTF_8.encode("a"))));
        cluster.write(TOPIC, new BatchBuilder().add(tagged), "other");
        cluster.awaitCold(TOPIC);
        var intact = cluster.objects();
        cluster.write(TOPIC, 3);
        cluster.awaitCold(TOPIC);
        var settings = List.of(new ConfigEntry("view.source", TOPIC), new ConfigEntry("view.filter", "tag = 'a'"));
        var view = new NewTopic("view", new Uuid(9, 9), -1, -1, List.of(), settings);
        cluster.submit(new CreateTopics(List.of(view), new CreationDefaults(1, 1), 0, false));
        cluster.fail(DOWNLOADS.and(request -> !intact.contains(request.key())), StoreFault.HIDDEN);
        for (int i = 0; i < 10; i++) cluster.client.fetch(TOPIC, 2);

        for (int i = 0; i < 5; i++) {
            var fetched = cluster.client
                    .await(cluster.client.startFetch(TOPIC, cluster.client.request(0, "view")))
                    .getFirst();
            assertEquals(Errors.NONE, Errors.forCode(fetched.errorCode()));
            assertEquals(
                    0,
                    FetchResponse.recordsOrFail(fetched)
                            .records()
                            .iterator()
                            .next()
                            .offset());
        }
    }

    @Test
    void readersAtDifferentOffsetsShareTheDownloadOfAManifest() {
        cluster.createColdTopic(TOPIC, 10);
        var manifests = requestsOf(GET, ".manifest");
        cluster.fail(manifests, StoreFault.SLOW);
        cluster.requests.clear();
        cluster.nodes.node(2).host().kill();
        cluster.awaitLeader(TOPIC, 3);
        var fetches = IntStream.range(1, 6)
                .mapToObj(i -> new TieredClient(cluster.nodes, i).startFetch(TOPIC, cluster.client.request(i, TOPIC)))
                .toList();
        fetches.forEach(cluster.client::await);
        assertEquals(2, cluster.requests.stream().filter(manifests).count(), "for all readers, and for the sweep");
    }

    @Test
    void aClusterStartsAndServesWhileItsStoreNeverResponds() {
        cluster = new TieredCluster(100_000, _ -> StoreFault.DROPPED);
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, 10);
        cluster.runFor(3_000);
        assertEquals(TieredUploadTest.offsets(0, 10), cluster.client.readAll(TOPIC, 0));
        cluster.heal();
        cluster.awaitCold(TOPIC);
    }
}
