package io.millrace.metadata.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPrefixes;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DiskUseTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid TEST_ORDERS = new Uuid(1, 2);
    private static final Uuid OTHER = new Uuid(1, 3);
    private static final TopicPrefixes PREFIXES = TopicPrefixes.copyOf(List.of("acme.", "acme.test.", "empty."));

    private final ClusterImage image = image();

    /// Topics on nodes 1 and 2, the first with two partitions.
    private static ClusterImage image() {
        var records = new ArrayList<MetadataRecord>();
        records.add(new TopicCreated(ORDERS, "acme.orders"));
        records.add(new TopicCreated(TEST_ORDERS, "acme.test.orders"));
        records.add(new TopicCreated(OTHER, "acme2.orders"));
        for (var topic : List.of(ORDERS, TEST_ORDERS, OTHER)) records.add(new PartitionCreated(topic, 0, state()));
        records.add(new PartitionCreated(ORDERS, 1, state()));
        return ClusterImage.EMPTY.after(records, 1);
    }

    private static PartitionState state() {
        return new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 1, 0, 0);
    }

    private static NodeLoad load(long orders0, long orders1, long testOrders) {
        var partitions = new HashMap<PartitionId, PartitionLoad>();
        partitions.put(new PartitionId(ORDERS, 0), new PartitionLoad(orders0));
        partitions.put(new PartitionId(ORDERS, 1), new PartitionLoad(orders1));
        partitions.put(new PartitionId(TEST_ORDERS, 0), new PartitionLoad(testOrders));
        partitions.put(new PartitionId(OTHER, 0), new PartitionLoad(1_000_000));
        return new NodeLoad(-1, -1, partitions);
    }

    @Test
    void eachPartitionCountsOnce() {
        var use = DiskUse.UNKNOWN.after(image, PREFIXES, Map.of(1, load(100, 20, 3), 2, load(90, 20, 3)));
        assertEquals(Map.of("acme.", 123L, "acme.test.", 3L, "empty.", 0L), use.byPrefix());
    }

    @Test
    void aPartitionThatNobodyReportsKeepsItsSize() {
        var before = DiskUse.UNKNOWN.after(image, PREFIXES, Map.of(1, load(100, 20, 3)));
        assertEquals(before, before.after(image, PREFIXES, Map.of()));
        var deleted = image.after(List.of(new TopicDeleted(ORDERS)), 2);
        assertEquals(
                Map.of("acme.", 3L, "acme.test.", 3L, "empty.", 0L),
                before.after(deleted, PREFIXES, Map.of()).byPrefix());
    }

    @Test
    void deadLettersCountOnceForEachPrefixOfTheirSources() {
        var sources = List.of(
                new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "g", "acme.orders", ORDERS, ""),
                new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "g", "acme.test.orders", TEST_ORDERS, ""),
                new DeadLetterSource(DeadLetterSource.Kind.CLAIMED, "", "empty.orders", new Uuid(9, 9), ""));
        var record = new DeadLetterSourcesSet(OTHER, new DeadLetterSources(false, sources, List.of()));
        var use = DiskUse.UNKNOWN.after(image.after(List.of(record), 2), PREFIXES, Map.of(1, load(100, 20, 3)));
        assertEquals(Map.of("acme.", 1_000_123L, "acme.test.", 1_000_003L, "empty.", 0L), use.byPrefix());
    }

    @Test
    void delayedRecordsCountForTheirTopic() {
        var delaying = new NodeLoad(-1, -1, Map.of(), Map.of(ORDERS, 5_000L, OTHER, 7L));
        var use = DiskUse.UNKNOWN.after(image, PREFIXES, Map.of(1, load(100, 20, 3), 3, delaying));
        assertEquals(Map.of("acme.", 5_123L, "acme.test.", 3L, "empty.", 0L), use.byPrefix());
    }

    @Test
    void delayedDeadLettersCountForTheirSources() {
        var source = new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "g", "acme.orders", ORDERS, "");
        var record = new DeadLetterSourcesSet(OTHER, new DeadLetterSources(true, List.of(source), List.of()));
        var delaying = new NodeLoad(-1, -1, Map.of(), Map.of(OTHER, 7L));
        var use = DiskUse.UNKNOWN.after(image.after(List.of(record), 2), PREFIXES, Map.of(3, delaying));
        assertEquals(Map.of("acme.", 7L, "acme.test.", 0L, "empty.", 0L), use.byPrefix());
    }
}
