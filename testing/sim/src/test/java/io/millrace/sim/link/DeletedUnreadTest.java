package io.millrace.sim.link;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.DeletedUnread;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.PrivateTag;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The records that groups lose in one simulated cluster.
@Tag("full")
class DeletedUnreadTest {
    private static final int MONITOR_ROUND_MS = 6_000;
    private static final int DORMANT_MS = 30_000;

    private final TestSites sites = new TestSites(1);
    private final TestSite site = sites.start(1);

    @BeforeEach
    void readTwoOfTenRecords() {
        site.createTopic("t", 1);
        site.write("t", 0, "0123456789".split("", 10));
        site.commit("g", "t", 0, 2);
    }

    @Test
    void theCountOfAConsumerThatReturnsAtOnceOutlastsCommitsAndARestart() {
        deleteBefore(7);
        site.committed("g", "t", 0);
        site.read("t", 0);
        site.commit("g", "t", 0, 8);
        site.killAll();
        site.restart();
        site.commit("g", "t", 0, 10);

        assertEquals(5, count());
    }

    @Test
    void recordsThatARunningConsumerHadFetchedOrCommittedDoNotCount() {
        deleteBefore(7);
        sites.runFor(MONITOR_ROUND_MS);
        assertEquals(5, count());

        site.commit("g", "t", 0, 4);
        site.commit("g", "t", 0, 10);
        deleteBefore(10);
        sites.runFor(MONITOR_ROUND_MS);

        assertEquals(3, count());
    }

    @Test
    void theCountOfAQueueWithoutWorkersOutlastsARestart() {
        sites.ok(site.client.setShareStart("q", "t", 0, 1));
        deleteBefore(10);
        assertEquals(Optional.of(9L), countOfQueue());
        sites.untilEquals(10L, () -> sites.ok(site.client.shareStart("q", "t", 0)));

        site.killAll();
        site.restart();

        sites.untilEquals(Optional.of(9L), this::countOfQueue);
    }

    @Test
    void aDeletionOnRequestIsRecordedAsNoLossToRetention() {
        sites.ok(site.client.setShareStart("q", "t", 0, 1));
        deleteBefore(4);
        deleteBefore(7);
        sites.runFor(DORMANT_MS);
        countOfQueue();
        sites.untilEquals(7L, () -> sites.ok(site.client.shareStart("q", "t", 0)));

        site.killAll();
        site.restart();
        site.commit("g", "t", 0, 8);

        assertEquals(5, count());
        assertFalse(ofGroup().hasLossToRetention());
        sites.untilEquals(Optional.of(false), () -> ofQueue().map(DeletedUnread::hasLossToRetention));
    }

    private void deleteBefore(long offset) {
        var partition = new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(offset);
        var topic =
                new DeleteRecordsRequestData.DeleteRecordsTopic().setName("t").setPartitions(List.of(partition));
        site.send(1, new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(10_000), 2);
    }

    private long count() {
        var partition = fetchOffset();
        return DeletedUnreadField.read(partition).orElseThrow().count(partition.committedOffset());
    }

    private DeletedUnread ofGroup() {
        return DeletedUnreadField.read(fetchOffset()).orElseThrow();
    }

    private OffsetFetchResponseData.OffsetFetchResponsePartitions fetchOffset() {
        var request = new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId("g").setTopics(null)));
        OffsetFetchResponseData response = site.send(1, PrivateTag.DELETED_UNREAD.add(request), 8);
        return response.groups().getFirst().topics().getFirst().partitions().getFirst();
    }

    private Optional<Long> countOfQueue() {
        return ofQueue().map(DeletedUnread::passed);
    }

    private Optional<DeletedUnread> ofQueue() {
        DescribeShareGroupOffsetsResponseData response =
                site.send(1, DELIVERY_COUNTS.requestFor("q", "t", List.of(0)), 0);
        return DeletedUnreadField.read(
                response.groups().getFirst().topics().getFirst().partitions().getFirst());
    }
}
