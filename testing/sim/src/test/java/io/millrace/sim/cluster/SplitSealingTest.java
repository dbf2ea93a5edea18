package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Split;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.RequestRouter;
import io.millrace.sim.client.SiteClient;
import io.millrace.wire.Partitioner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The producers' side of a growth from one partition to two.
class SplitSealingTest {

    private static final String MOVED = key(1, 0) + "=v";
    private static final String MOVED_BY_CRC = key(0, 1) + "=v";
    private static final String STAYING = key(0, 0) + "=v";

    private final TestSites sites = new TestSites(1);

    /// A key that these hashes put into these of two partitions.
    private static String key(int byMurmur, int byCrc) {
        return IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(key -> Partitioner.MURMUR2.partitionOf(StandardCharsets.UTF_8.encode(key), 2) == byMurmur
                        && Partitioner.CRC32.partitionOf(StandardCharsets.UTF_8.encode(key), 2) == byCrc)
                .findFirst()
                .orElseThrow();
    }

    private TestSite grown(int nodes, String... settings) {
        var site = sites.start(nodes);
        site.createTopic("t", 1, settings);
        site.write("t", 0, MOVED);
        site.growInOrder("t", 2);
        return site;
    }

    private static Split split(TestSite site) {
        return site.splits("t").getFirst();
    }

    private Split sealed(TestSite site) {
        return sites.until(() -> split(site), split -> !split.isOpen());
    }

    private static SiteClient client(TestSite site, String library) {
        var client = new SiteClient(site.site, 5_000);
        client.kafka.imitate(library, () -> {});
        return client;
    }

    private Errors sendOnce(SiteClient client, long timestampMs, String record) {
        return sites.await(client.produce(
                        "t", 0, client.batchAt(timestampMs, record).build(), null, false))
                .error();
    }

    @Test
    void aLateBatchOpensItsSplitBeforeItIsAcknowledged() {
        var site = grown(1);
        assertEquals(1, sealed(site).offset());
        site.write("t", 0, STAYING);
        assertFalse(split(site).isOpen());

        site.write("t", 0, MOVED);

        assertTrue(split(site).isOpen());
        assertEquals(3, sealed(site).offset());
        assertEquals(1, split(site).lateBatches());
    }

    /// Returns a client that has written `record` before the growth, and has been idle for a minute since.
    private SiteClient idleDuringGrowth(TestSite site, String library, String version, String record) {
        site.createTopic("t", 1, "split.timeout.ms=90000");
        var client = new SiteClient(site.site, 5_000);
        client.kafka.imitate(library, version, () -> {});
        assertEquals(Errors.NONE, sendOnce(client, 1, record));
        site.growInOrder("t", 2);
        sites.runFor(60_000);
        return client;
    }

    @ParameterizedTest
    @CsvSource({"confluent-kafka-python, 2.0.2-rdkafka-2.0.2", "confluent-kafka-go, 1.9.2", "sarama, 1.45.0"})
    void aSplitWaitsForAnIdleProducerThatCannotBeTold(String library, String version) {
        var site = sites.start(1);
        var client = idleDuringGrowth(site, library, version, MOVED_BY_CRC);
        assertTrue(split(site).isOpen());

        assertNotEquals(Errors.NONE, sendOnce(client, 2, MOVED_BY_CRC), "a failure makes it refresh");
        assertEquals(Errors.NONE, sendOnce(client, 2, MOVED_BY_CRC));
        assertEquals(2, sealed(site).offset());
        assertFalse(split(site).isFinal());
        assertEquals(0, split(site).lateBatches());
    }

    @ParameterizedTest
    @ValueSource(strings = {"refresh", "disconnect", "timeout"})
    void theWaitForAnIdleProducerEnds(String event) {
        var site = sites.start(1);
        var client = idleDuringGrowth(site, "librdkafka", "2.8.0", MOVED_BY_CRC);
        if (event.equals("refresh")) askNode(client, 1, "t");
        if (event.equals("disconnect")) client.kafka.schedule(1, client.kafka::disconnect);
        assertEquals(event.equals("timeout"), sealed(site).isFinal());
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java, 2.8.2, k=v",
        "confluent-kafka-python, 2.0.2-rdkafka-2.10.0, k=v",
        "librdkafka, 2.0.2, without a key"
    })
    void otherIdleProducersHoldNoSplit(String library, String version, String record) {
        var site = sites.start(1);
        idleDuringGrowth(site, library, version, record);
        assertFalse(split(site).isOpen());
    }

    @Test
    void eachClientIsJudgedByItsOwnHash() {
        var site = grown(1);
        sealed(site);
        var client = client(site, "confluent-kafka-python");

        assertEquals(Errors.NONE, sendOnce(client, 1, MOVED));
        assertEquals(0, split(site).lateBatches());
        assertEquals(Errors.NONE, sendOnce(client, 2, MOVED_BY_CRC));
        assertEquals(1, split(site).lateBatches());
    }

    @Test
    void aClientThatHasMissedAGrowthIsRefusedRightAfterTheNext() {
        var site = grown(1);
        sealed(site);
        site.growInOrder("t", 4);

        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, sendOnce(client(site, ""), 1, MOVED));
    }

    @Test
    void noBatchOvertakesTheRetryOfARefusedBatch() {
        var site = grown(1);
        sites.runFor(1_500);
        var client = client(site, "kgo");

        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, sendOnce(client, 1, MOVED));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, sendOnce(client, 2, STAYING));
        assertEquals(Errors.NONE, sendOnce(client, 1, MOVED));
        assertEquals(Errors.NONE, sendOnce(client, 2, STAYING));
    }

    @Test
    void movedKeysHoldASplitOpenOnlyUntilItsTimeout() {
        var site = grown(1, "split.timeout.ms=8000");
        var split = sites.until(
                () -> {
                    site.write("t", 0, MOVED);
                    return split(site);
                },
                current -> !current.isOpen());

        assertTrue(split.isFinal());
        assertEquals(0, split.lateBatches());
    }

    @Test
    void anEnforcedPartitionerAcceptsMovedKeysUntilTheSplitIsFinal() {
        var site = grown(1, "partitioner.enforce=true", "split.timeout.ms=5000");
        assertEquals(Errors.INVALID_RECORD, site.tryWrite("t", 1, MOVED, STAYING));
        assertEquals(Errors.NONE, sendOnce(client(site, "apache-kafka-java"), 1, MOVED));
        assertEquals(Errors.INVALID_RECORD, site.tryWrite("t", 0, MOVED), "this client has shown another partitioner");
        sites.until("the split is final", () -> split(site).isFinal());

        assertEquals(Errors.INVALID_RECORD, site.tryWrite("t", 0, MOVED));
        site.write("t", 1, MOVED, "without a key");
        assertEquals(List.of(MOVED, "without a key"), site.read("t", 1));
    }

    @Test
    void aProducerThatGoesBackToTheParentIsReported() {
        var site = grown(1);
        site.write("t", 1, MOVED);
        sites.runFor(500);
        site.write("t", 0, MOVED);

        assertEquals(1, split(site).lateBatches());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSplitWaitsForTheRequestsThatAFailedBrokerHad(int replica) {
        var site = grown(3);
        assertEquals(site.partition("t", 0).leader(), site.partition("t", 1).leader());
        site.kill(site.partition("t", 0).replicas().get(replica));
        sites.runFor(30_000);

        assertTrue(split(site).isOpen());
        assertEquals(1, sealed(site).offset());
    }

    @Test
    void aNodeThatMayHaveMissedAGrowthTellsProducersNothing() {
        var site = grown(3);
        site.createTopic("plain", 1);
        for (int other : List.of(1, 2)) {
            site.site.simulation().network().cut(3, other);
            site.site.simulation().network().cut(other, 3);
        }
        sites.runFor(5_000);

        assertFalse(askThirdNode(site, "t").isOk());
        assertTrue(askThirdNode(site, "plain").isOk());

        site.kill(1);
        site.kill(2);
        sites.heal();
        sites.runFor(5_000);
        assertFalse(askThirdNode(site, "t").isOk());
    }

    private Outcome<MetadataResponseData> askThirdNode(TestSite site, String topic) {
        return askNode(client(site, ""), 3, topic);
    }

    private Outcome<MetadataResponseData> askNode(SiteClient client, int node, String topic) {
        var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topic)));
        return sites.await(client.router.send(
                new RequestRouter.Broker(node), request, 12, MetadataResponseData::errorCode, false));
    }

    @Test
    void onlyAMultipleOfATopicWithoutCompactionKeepsTheOrder() {
        var site = grown(1);
        assertEquals(
                Errors.INVALID_PARTITIONS,
                sites.await(site.admin.setPartitionCount("t", 5)).error());
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(site.admin.setConfig("t", "cleanup.policy", "compact"))
                        .error());
        site.createTopic("table", 2, "cleanup.policy=compact", "partitions.keep.order=true");
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(site.admin.setPartitionCount("table", 4)).error());
    }

    @Test
    void anEnforcedPartitionerNeedsSplits() {
        var site = sites.start(1);
        site.createTopic("t", 1, "partitioner.enforce=true");
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(site.admin.setPartitionCount("t", 2)).error());
    }

    @Test
    void aKeyThatIsPlacedByHandHidesNoLateBatch() {
        var site = grown(1);
        sealed(site);
        for (int i = 0; i < 20; i++) site.write("t", 1, MOVED);
        site.write("t", 1, STAYING);
        site.write("t", 0, MOVED);

        assertEquals(1, split(site).lateBatches());
    }
}
