package io.millrace.client.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Both partitions have the offsets 5 to 99. The group has committed 30 in the first partition only.
final class ResetTargetTest {

    private static final TopicPartition READ = new TopicPartition("orders", 0);
    private static final TopicPartition UNREAD = new TopicPartition("orders", 1);
    private static final OffsetBounds BOUNDS =
            OffsetBounds.of("orders", Map.of(0, 5L, 1, 5L), Map.of(0, 100L, 1, 100L));
    private static final OffsetAndMetadata COMMITTED = new OffsetAndMetadata(30, "until noon");

    private static List<OffsetMove> plan(ResetTarget target) {
        return target.plan(List.of(READ, UNREAD), Map.of(READ, COMMITTED), BOUNDS, Map.of(READ, 42L));
    }

    private static List<OffsetMove> plan(String text) {
        return plan(ResetTarget.parse(text, 0).orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({
        "earliest, 5",
        "latest, 100",
        "18, 18",
        "offset:18, 18",
        "-10, 90",
        "end-10, 90",
        "end-0, 100",
        "end-500, 5",
        "committed-10, 20",
        "committed+10, 40",
        "committed-500, 5",
        "committed+500, 100",
        "@17, 42"
    })
    void aTargetGivesAnOffsetWithinThePartition(String text, long offset) {
        assertEquals(offset, plan(text).getFirst().toOffset());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "end",
                "end-",
                "end+1",
                "end-1h",
                "committed",
                "committed10",
                "+10",
                "offset:",
                "+999999999-01-01T00:00"
            })
    void otherTextsAreNoTargets(String text) {
        assertEquals(Optional.empty(), ResetTarget.parse(text, 0));
    }

    @Test
    void aShiftLeavesOutPartitionsWithoutACommittedOffset() {
        assertEquals(List.of(new OffsetMove(READ, COMMITTED, new OffsetAndMetadata(29))), plan("committed-1"));
    }

    @Test
    void anUnchangedOffsetKeepsItsMetadata() {
        assertTrue(plan("offset:30").getFirst().isNoOp());
    }

    @Test
    void aRestoreDeletesOffsetsThatWereNotSaved() {
        var saved = new OffsetAndMetadata(7, "at dawn");
        assertEquals(
                List.of(new OffsetMove(READ, COMMITTED, null), new OffsetMove(UNREAD, null, saved)),
                plan(new ResetTarget.Restore(Map.of(UNREAD, saved))));
    }

    @ParameterizedTest
    @CsvSource({"30, 70", "2, 95", "100, 0", "500, 0"})
    void theLagCountsOnlyOffsetsThatThePartitionHas(long committed, long lag) {
        assertEquals(Optional.of(lag), BOUNDS.lag(READ, committed));
        assertEquals(Optional.empty(), BOUNDS.lag(new TopicPartition("orders", 2), committed));
    }
}
