package io.millrace.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.offset.TopicPosition;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicPositionTest {

    private static final long NOW_MS = Instant.parse("2026-11-21T12:00:00Z").toEpochMilli();
    private static final TopicPartition P0 = new TopicPartition("orders", 0);
    private static final TopicPartition P1 = new TopicPartition("orders", 1);

    /// Partition 0 holds offsets 5 to 99, partition 1 is empty at 7.
    private static Map<TopicPartition, Long> resolve(TopicPosition position, Set<TopicPartition> partitions) {
        var bounds = new OffsetBounds(Map.of(P0, 5L, P1, 7L), Map.of(P0, 100L, P1, 7L));
        return position.offsetsIn(partitions, bounds, Map.of(P0, 42L));
    }

    @Test
    void wordsAndNumbersAreParsed() throws CommandException {
        assertEquals(new TopicPosition.Earliest(), PlaceOption.position("earliest", NOW_MS));
        assertEquals(new TopicPosition.Latest(), PlaceOption.position("latest", NOW_MS));
        assertEquals(new TopicPosition.At(1200), PlaceOption.position("1200", NOW_MS));
        assertEquals(new TopicPosition.Last(10), PlaceOption.position("-10", NOW_MS));
        assertEquals(new TopicPosition.Since(17), PlaceOption.position("@17", NOW_MS));
    }

    @Test
    void aDistanceCanNameTheEnd() throws CommandException {
        assertEquals(PlaceOption.position("-10", NOW_MS), PlaceOption.position("end-10", NOW_MS));
    }

    @Test
    void onlyAResetCanBeginAtTheCommittedOffset() throws CommandException {
        assertEquals(new ResetTarget.Shift(-10), PlaceOption.resetTarget("committed-10", NOW_MS));
        assertEquals(new ResetTarget.ToPosition(new TopicPosition.Last(10)), PlaceOption.resetTarget("-10", NOW_MS));
        assertThrows(CommandException.class, () -> PlaceOption.position("committed-10", NOW_MS));
    }

    @ParameterizedTest
    @CsvSource({
        "-1h, 2026-11-21T11:00:00Z",
        "-1h30m, 2026-11-21T10:30:00Z",
        "-2d, 2026-11-19T12:00:00Z",
        "2026-11-20, 2026-11-20T00:00:00Z",
        "2026-11-20T08:15, 2026-11-20T08:15:00Z",
        "2026-11-20T08:15:30.250, 2026-11-20T08:15:30.250Z",
        "2026-11-20T08:15:30+02:00, 2026-11-20T06:15:30Z",
        "2026-11-20T08:15:30Z, 2026-11-20T08:15:30Z",
    })
    void timesAreParsed(String text, String instant) throws CommandException {
        assertEquals(
                new TopicPosition.Since(Instant.parse(instant).toEpochMilli()), PlaceOption.position(text, NOW_MS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "first", "-", "-0", "--1", "1.5", "-1x", "2026-13-01", "@", "@x", "-99999999999999999999"})
    void otherTextsAreRejected(String text) {
        var failure = assertThrows(CommandException.class, () -> PlaceOption.position(text, NOW_MS));
        assertEquals(ExitCode.USAGE, failure.exitCode());
    }

    @Test
    void positionsAreLimitedToTheOffsetsOfThePartition() throws Exception {
        var both = Set.of(P0, P1);
        assertEquals(Map.of(P0, 5L, P1, 7L), resolve(new TopicPosition.Earliest(), both));
        assertEquals(Map.of(P0, 100L, P1, 7L), resolve(new TopicPosition.Latest(), both));
        assertEquals(Map.of(P0, 50L, P1, 7L), resolve(new TopicPosition.At(50), both));
        assertEquals(Map.of(P0, 5L, P1, 7L), resolve(new TopicPosition.At(0), both));
        assertEquals(Map.of(P0, 100L, P1, 7L), resolve(new TopicPosition.At(5000), both));
        assertEquals(Map.of(P0, 90L, P1, 7L), resolve(new TopicPosition.Last(10), both));
        assertEquals(Map.of(P0, 5L, P1, 7L), resolve(new TopicPosition.Last(Long.MAX_VALUE), both));
    }

    @Test
    void aTimeAfterTheLastRecordGivesTheEndOffset() throws Exception {
        assertEquals(Map.of(P0, 42L, P1, 7L), resolve(new TopicPosition.Since(1), Set.of(P0, P1)));
    }
}
