package io.millrace.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.broker.group.api.OffsetCommitHandler;
import io.millrace.broker.group.api.OffsetFetchHandler;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.model.Promise;
import io.millrace.request.TestRequests;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// OffsetFetch for topics with `retention.consumers`.
public class FirstOffsetsTest {
    /// For tests whose topics do not have the setting.
    public static final PartitionEnds NO_LOOKUPS =
            (_, partitions) -> fail("the start of " + partitions + " is looked up");

    private final InMemoryGroupCoordinator groups = new InMemoryGroupCoordinator();
    private PartitionEnds.End start = new PartitionEnds.End(Errors.NONE, 40);

    private void commit(int partition, long offset) {
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName("orders");
        topic.partitions()
                .add(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset));
        TestRequests.send(
                new OffsetCommitHandler(groups),
                9,
                new OffsetCommitRequestData().setGroupId("g").setTopics(List.of(topic)));
    }

    /// @param partitions of `orders`; none for all offsets of the group
    private OffsetFetchResponseGroup fetch(String consumers, Integer... partitions) {
        var image = TestRequests.cluster()
                .after(List.of(new ConfigSet(ConfigResource.topic("orders"), "retention.consumers", consumers)), 2);
        var handler = new OffsetFetchHandler(
                groups, (_, ids) -> Promise.completed(ids.stream().collect(Collectors.toMap(id -> id, _ -> start))));
        var topic = new OffsetFetchRequestData.OffsetFetchRequestTopics()
                .setTopicId(TestRequests.ORDERS)
                .setPartitionIndexes(List.of(partitions));
        var group = new OffsetFetchRequestData.OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(partitions.length == 0 ? null : List.of(topic));
        var response = handler.handle(
                TestRequests.of(10, TestRequests.shard(image)), new OffsetFetchRequestData().setGroups(List.of(group)));
        return TestRequests.encoded(response, 10).groups().getFirst();
    }

    private static List<Long> offsets(OffsetFetchResponseGroup group) {
        return group.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.committedOffset())
                .toList();
    }

    @Test
    void onlyAGroupThatIsNamedBeginsAtTheFirstRecord() {
        assertEquals(List.of(40L, 40L, -1L), offsets(fetch("other,g", 0, 1, 9)));
        assertEquals(List.of(40L), offsets(fetch("*", 0)));
        assertEquals(List.of(-1L), offsets(fetch("other", 0)));
    }

    @Test
    void anOffsetOfDeletedRecordsIsRaisedForConsumersButNotForTools() {
        commit(0, 7);
        commit(1, 90);
        assertEquals(List.of(40L, 90L), offsets(fetch("g", 0, 1)));
        assertEquals(List.of(7L, 90L), offsets(fetch("g")));
    }

    @Test
    void withoutALeaderOnlyANewGroupHasToWait() {
        start = PartitionEnds.End.unknown(Errors.LEADER_NOT_AVAILABLE);
        commit(0, 7);
        assertEquals(List.of(7L), offsets(fetch("g", 0)));
        assertEquals(
                Errors.COORDINATOR_LOAD_IN_PROGRESS.code(), fetch("g", 0, 1).errorCode());
    }
}
