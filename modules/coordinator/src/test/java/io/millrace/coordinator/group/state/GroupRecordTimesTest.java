package io.millrace.coordinator.group.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMetadata;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetPending;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class GroupRecordTimesTest {

    private static OffsetCommitted committedAt(long timeMs, long expireTimeMs) {
        return new OffsetCommitted(
                "g", "orders", 0, new CommittedOffset(5, 1, "", timeMs, expireTimeMs, Uuid.ZERO_UUID));
    }

    private static GroupRecord stored(long stateSinceMs) {
        return new GroupStored("g", "consumer", 3, null, null, stateSinceMs, List.of());
    }

    private static GroupRecord convert(GroupRecord record) {
        return GroupRecordTimes.convert(record, timeMs -> timeMs + 100);
    }

    @Test
    void anExpirationTimeKeepsItsDistanceFromTheCommit() {
        assertEquals(committedAt(1_100, 1_600), convert(committedAt(1_000, 1_500)));
        assertEquals(committedAt(1_100, -1), convert(committedAt(1_000, -1)));
        var producer = new ProducerIdAndEpoch(7, (short) 0);
        assertEquals(
                new OffsetPending(committedAt(1_100, -1), producer),
                convert(new OffsetPending(committedAt(1_000, -1), producer)));
    }

    @Test
    void missingTimesStayMissing() {
        assertEquals(stored(1_100), convert(stored(1_000)));
        assertEquals(stored(-1), convert(stored(-1)));
        var assignment = new TargetAssignmentMetadata("g", new Assignment(4, 0));
        assertSame(assignment, convert(assignment));
        var tombstone = new TargetAssignmentMetadata("g", null);
        assertSame(tombstone, convert(tombstone));
    }
}
