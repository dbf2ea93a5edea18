package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.request.TestRequests;
import io.millrace.wire.ThrottleTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiTableTest {

    /// The versions that Kafka 4.4.0 supports, for the APIs in the table.
    private static final Map<String, String> KAFKA = new TreeMap<>(Map.ofEntries(
            Map.entry("Produce", "3-13"),
            Map.entry("Fetch", "4-18"),
            Map.entry("ListOffsets", "1-11"),
            Map.entry("Metadata", "0-13"),
            Map.entry("OffsetCommit", "2-10"),
            Map.entry("OffsetFetch", "1-10"),
            Map.entry("FindCoordinator", "0-6"),
            Map.entry("JoinGroup", "0-9"),
            Map.entry("Heartbeat", "0-4"),
            Map.entry("LeaveGroup", "0-5"),
            Map.entry("SyncGroup", "0-5"),
            Map.entry("DescribeGroups", "0-6"),
            Map.entry("ListGroups", "0-5"),
            Map.entry("ApiVersions", "0-5"),
            Map.entry("CreateTopics", "2-7"),
            Map.entry("DeleteTopics", "1-6"),
            Map.entry("DeleteRecords", "0-2"),
            Map.entry("InitProducerId", "0-5"),
            Map.entry("OffsetForLeaderEpoch", "2-4"),
            Map.entry("WriteTxnMarkers", "1-2"),
            Map.entry("InitializeShareGroupState", "0-0"),
            Map.entry("ReadShareGroupState", "0-0"),
            Map.entry("WriteShareGroupState", "0-1"),
            Map.entry("DeleteShareGroupState", "0-0"),
            Map.entry("ReadShareGroupStateSummary", "0-1"),
            Map.entry("DescribeConfigs", "1-4"),
            Map.entry("AlterConfigs", "0-2"),
            Map.entry("DescribeLogDirs", "1-5"),
            Map.entry("CreatePartitions", "0-3"),
            Map.entry("DeleteGroups", "0-3"),
            Map.entry("IncrementalAlterConfigs", "0-1"),
            Map.entry("OffsetDelete", "0-0"),
            Map.entry("DescribeCluster", "0-2"),
            Map.entry("DescribeProducers", "0-0"),
            Map.entry("DescribeQuorum", "0-2"),
            Map.entry("ElectLeaders", "0-2"),
            Map.entry("UnregisterBroker", "0-0"),
            Map.entry("UpdateFeatures", "0-2"),
            Map.entry("ConsumerGroupHeartbeat", "0-1"),
            Map.entry("ConsumerGroupDescribe", "0-1"),
            Map.entry("ShareGroupHeartbeat", "1-1"),
            Map.entry("ShareGroupDescribe", "1-1"),
            Map.entry("StreamsGroupHeartbeat", "0-1"),
            Map.entry("StreamsGroupDescribe", "0-1"),
            Map.entry("DescribeShareGroupOffsets", "0-1"),
            Map.entry("AlterShareGroupOffsets", "0-0"),
            Map.entry("DeleteShareGroupOffsets", "0-0"),
            Map.entry("ShareFetch", "1-2"),
            Map.entry("ShareAcknowledge", "1-2"),
            Map.entry("GetTelemetrySubscriptions", "0-0"),
            Map.entry("PushTelemetry", "0-0"),
            Map.entry("DescribeTopicPartitions", "0-0"),
            Map.entry("AddPartitionsToTxn", "0-5"),
            Map.entry("AddOffsetsToTxn", "0-4"),
            Map.entry("EndTxn", "0-5"),
            Map.entry("TxnOffsetCommit", "0-6"),
            Map.entry("DescribeTransactions", "0-0"),
            Map.entry("ListTransactions", "0-2"),
            Map.entry("SaslHandshake", "0-1"),
            Map.entry("SaslAuthenticate", "0-2"),
            Map.entry("DescribeAcls", "1-3"),
            Map.entry("CreateAcls", "1-3"),
            Map.entry("DeleteAcls", "1-3"),
            Map.entry("CreateDelegationToken", "1-3"),
            Map.entry("RenewDelegationToken", "1-2"),
            Map.entry("ExpireDelegationToken", "1-2"),
            Map.entry("DescribeDelegationToken", "1-3"),
            Map.entry("DescribeUserScramCredentials", "0-0"),
            Map.entry("AlterUserScramCredentials", "0-0"),
            Map.entry("DescribeClientQuotas", "0-1"),
            Map.entry("AlterClientQuotas", "0-1"),
            Map.entry("AlterPartitionReassignments", "0-1"),
            Map.entry("AlterReplicaLogDirs", "1-2"),
            Map.entry("ListPartitionReassignments", "0-0"),
            Map.entry("AddRaftVoter", "0-1"),
            Map.entry("RemoveRaftVoter", "0-0"),
            Map.entry("UnregisterController", "0-0"),
            Map.entry("ListConfigResources", "0-1")));

    @TempDir
    Path dir;

    private ApiTable table() throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            return fixture.table();
        }
    }

    private static String range(int min, int max) {
        return min + "-" + max;
    }

    @Test
    void versionsAreTheSameAsKafkas() throws IOException {
        var ours = new TreeMap<String, String>();
        for (var row : table().rows()) ours.put(row.api().name, range(row.minVersion(), row.maxVersion()));
        assertEquals(KAFKA, ours);
    }

    @Test
    void everyVersionIsSupportedByTheMessageClasses() throws IOException {
        for (var row : table().rows()) {
            var api = row.api();
            for (short version = row.minVersion(); version <= row.maxVersion(); version++) {
                assertTrue(api.isVersionSupported(version), api.name + " " + version);
            }
            assertTrue(row.supports(row.minVersion()) && row.supports(row.maxVersion()), api.name);
            assertFalse(row.supports((short) (row.minVersion() - 1)), api.name);
            assertFalse(row.supports((short) (row.maxVersion() + 1)), api.name);
        }
    }

    /// In the versions without this field, it is left out.
    @Test
    void everyResponseCanTellAClientToPause() throws IOException {
        for (var row : table().rows()) {
            var response = row.api().messageType.newResponse();
            boolean hasField = response.toString().contains("throttleTimeMs=0");
            ThrottleTime.set(response, 77);
            assertEquals(hasField, response.toString().contains("throttleTimeMs=77"), row.api().name);
            for (short version = row.minVersion(); version <= row.maxVersion(); version++)
                MessageUtil.toByteBufferAccessor(response, version);
        }
    }

    /// Unstable versions may change between Kafka releases, so clients must not use them.
    @Test
    void everyVersionIsStable() throws IOException {
        for (var row : table().rows()) {
            assertEquals(row.api().latestVersion(false), row.maxVersion(), row.api().name);
        }
    }

    @Test
    void apiVersionsReturnsExactlyTheTable() throws IOException {
        var table = table();
        var handler = new ApiVersionsHandler(table::rows, 7);
        for (int version = 0; version <= 5; version++) {
            var request = new ApiVersionsRequestData()
                    .setClientSoftwareName("a-client")
                    .setClientSoftwareVersion("1.0");
            var response = TestRequests.send(handler, version, request);
            assertEquals(Errors.NONE.code(), response.errorCode());
            var supportedVersions = new TreeMap<String, String>();
            for (var api : response.apiKeys()) {
                supportedVersions.put(ApiKeys.forId(api.apiKey()).name, range(api.minVersion(), api.maxVersion()));
            }
            var expected = new TreeMap<>(KAFKA);
            expected.put("Produce", "0-13");
            assertEquals(
                    expected, supportedVersions, "old clients only compress if Produce is supported from version 0");
        }
    }

    /// Old clients reject features that can be off, so these are only sent in newer versions.
    @Test
    void apiVersionsReturnsTheFeatures() throws IOException {
        var handler = new ApiVersionsHandler(table()::rows, 7);
        for (int version = 3; version <= 5; version++) {
            var request = new ApiVersionsRequestData()
                    .setClientSoftwareName("a-client")
                    .setClientSoftwareVersion("1.0");
            var response = TestRequests.send(handler, version, request);
            var supported = new TreeMap<String, String>();
            for (var feature : response.supportedFeatures())
                supported.put(feature.name(), range(feature.minVersion(), feature.maxVersion()));
            assertEquals("1-" + ClusterLevel.NEWEST.number(), supported.get("millrace.version"));
            assertEquals("33-33", supported.get("metadata.version"));
            assertEquals(version < 4 ? null : "0-2", supported.get("share.version"));
            var levels = new TreeMap<String, Integer>();
            for (var feature : response.finalizedFeatures())
                levels.put(feature.name(), (int) feature.maxVersionLevel());
            assertEquals(
                    Map.of(
                            "eligible.leader.replicas.version", 1,
                            "group.version", 1,
                            "kraft.version", 1,
                            "metadata.version", 33,
                            "millrace.version", 1,
                            "transaction.version", 2),
                    levels,
                    "in the order of their names, without those that are off");
        }
    }

    @Test
    void unsupportedApisHaveNoRow() throws IOException {
        var table = table();
        assertEquals(KAFKA.size(), table.rows().size());
        assertNull(table.row(ApiKeys.VOTE));
        assertNull(table.row(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE));
    }
}
