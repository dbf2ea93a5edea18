package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.retention.GroupPosition;
import io.millrace.model.retention.HeldRecords;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsumedRecordsTest extends ReplicaTest {

    private static final List<String> BILLING = List.of("billing");

    private static Optional<GroupPosition> at(long offset) {
        return Optional.of(new GroupPosition("billing", offset));
    }

    private Partition orders(String... settings) {
        var partition = fixture.orders(settings);
        for (int i = 0; i < 2; i++) partition.append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
        return partition;
    }

    @Test
    void consumedRecordsAreDeletedAndTheOthersAreKept() {
        var partition = orders("retention.consumers", "billing");
        var consumed = partition.deletions().consumed();
        assertEquals(Optional.empty(), consumed.held());
        consumed.delete(BILLING, at(4));
        assertEquals(4, partition.logStartOffset());
        assertEquals(Optional.of(new HeldRecords("billing", 2)), consumed.held());
        consumed.delete(BILLING, at(GroupPosition.NOTHING_CONSUMED));
        assertEquals(4, partition.logStartOffset());
        consumed.delete(BILLING, at(1_000));
        assertEquals(6, partition.logStartOffset(), "not past the high watermark");
        assertEquals(Optional.empty(), consumed.held());
    }

    /// The new groups may be slower than the one that was found for the old value.
    @Test
    void nothingIsDeletedIfTheSettingHasChanged() {
        var partition = orders("retention.consumers", "billing");
        fixture.configure("retention.consumers", "billing,audit");
        partition.deletions().consumed().delete(BILLING, at(4));
        assertEquals(0, partition.logStartOffset());
    }

    @Test
    void aCompactedTopicKeepsItsRecords() {
        var partition = orders("retention.consumers", "billing", "cleanup.policy", "compact,delete");
        partition.deletions().consumed().delete(BILLING, at(4));
        assertEquals(0, partition.logStartOffset());
    }
}
