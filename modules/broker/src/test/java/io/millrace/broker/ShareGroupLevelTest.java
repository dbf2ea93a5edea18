package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.SupportedFeature;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes of an older release would lose share groups, so there are none until all nodes know them.
class ShareGroupLevelTest {

    @Test
    void shareGroupsNeedTheirClusterLevel(@TempDir Path dir) throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            var table = fixture.table();
            var handler = new KafkaFrameHandler(table, fixture.shards, fixture.clock, fixture.metrics, fixture.memory);
            var before = heartbeat(fixture, handler);
            assertEquals(Set.of(Errors.UNSUPPORTED_VERSION), before.errors());
            assertTrue(before.text().contains("type `millrace cluster upgrade`"), before.text());
            fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.SHARE_GROUPS.number()));
            assertEquals(
                    Set.of(Errors.NOT_COORDINATOR), heartbeat(fixture, handler).errors());
        }
    }

    @Test
    void soDoStreamsGroups(@TempDir Path dir) throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            var handler = new KafkaFrameHandler(
                    fixture.table(), fixture.shards, fixture.clock, fixture.metrics, fixture.memory);
            var request = new StreamsGroupHeartbeatRequestData().setGroupId("g");
            var feature = SupportedFeature.find("streams.version").orElseThrow();
            for (var level : List.of(ClusterLevel.PUSHED_REPLICATION, ClusterLevel.STREAMS_GROUPS)) {
                fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, level.number()));
                boolean isOn = level == ClusterLevel.STREAMS_GROUPS;
                assertEquals(
                        Set.of(isOn ? Errors.NOT_COORDINATOR : Errors.UNSUPPORTED_VERSION),
                        send(fixture, handler, ApiKeys.STREAMS_GROUP_HEARTBEAT, request)
                                .errors());
                assertEquals(isOn ? 1 : 0, feature.levelIn(fixture.shard(0).image()));
            }
        }
    }

    /// There is no coordinator, so a heartbeat is never accepted.
    private static ResponseFrame heartbeat(BrokerFixture fixture, KafkaFrameHandler handler) {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setSubscribedTopicNames(List.of("orders"));
        return send(fixture, handler, ApiKeys.SHARE_GROUP_HEARTBEAT, request);
    }

    private static ResponseFrame send(
            BrokerFixture fixture, KafkaFrameHandler handler, ApiKeys api, ApiMessage request) {
        var response = handler.onFrame(new TestConnection(fixture.loops.getFirst()), TestFrame.of(api, 1, request));
        fixture.runAll();
        return new ResponseFrame(api, 1, response.value());
    }
}
