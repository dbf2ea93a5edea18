package io.millrace.model.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DueTimeTest {

    private static final long NOW = 1_800_000_000_000L;

    /// @param headers name, value, name, value
    private static DueTime read(long defaultDelayMs, String... headers) {
        var all = new ArrayList<LogRecord.Header>();
        for (int i = 0; i < headers.length; i += 2)
            all.add(new LogRecord.Header(headers[i], ByteBuffer.wrap(headers[i + 1].getBytes(StandardCharsets.UTF_8))));
        return DueTime.of(new LogRecord(0, NOW, null, null, all), defaultDelayMs, NOW);
    }

    private static void assertInvalid(String reason, String... headers) {
        assertEquals(
                reason,
                assertInstanceOf(DueTime.Invalid.class, read(0, headers)).reason());
    }

    @Test
    void aHeaderReplacesTheDefault() {
        assertEquals(new DueTime.Now(), read(0));
        assertEquals(new DueTime.At(NOW + 5), read(5));
        assertEquals(new DueTime.At(NOW + 1_800_000), read(5, "deliver-after", "30m"));
        assertEquals(new DueTime.Now(), read(5, "deliver-after", "0"));
        assertEquals(new DueTime.At(7), read(5, "deliver-at", "7"));
        var time = "2027-01-31T18:00:00+01:00";
        assertEquals(new DueTime.At(Instant.parse("2027-01-31T17:00:00Z").toEpochMilli()), read(5, "deliver-at", time));
    }

    @Test
    void aHeaderTakesTheDurationsOfOptions() {
        Map.of(
                        "1h30m",
                        5_400_000L,
                        "1w",
                        604_800_000L,
                        "1m5ms",
                        60_005L,
                        "9999999999",
                        9_999_999_999L,
                        "9999999999ms",
                        9_999_999_999L)
                .forEach((text, ms) -> assertEquals(new DueTime.At(NOW + ms), read(0, "deliver-after", text)));
        for (var text : List.of("1h30", "1h 30m", "x1h", "9999999999w9999999999w"))
            assertInvalid(
                    "the header deliver-after is '" + text + "', not a duration such as 30m", "deliver-after", text);
    }

    @Test
    void aTimeInAnotherUnitIsRefused() {
        Map.of(
                        "1800000060",
                        "seconds",
                        "1800000060.25",
                        "seconds",
                        "1700000000",
                        "seconds",
                        "1800000060000000",
                        "microseconds",
                        "1800000060000000000",
                        "nanoseconds")
                .forEach((time, unit) -> assertInvalid(
                        "the header deliver-at is '" + time + "', which looks like " + unit
                                + " since 1970: write milliseconds, or a time such as 2027-01-31T18:00:00Z",
                        "deliver-at",
                        time));
        assertEquals(new DueTime.At(0), read(0, "deliver-at", "0"));
        assertEquals(new DueTime.At(NOW - 1), read(0, "deliver-at", Long.toString(NOW - 1)));
    }

    @Test
    void aProducerIsToldWhatIsWrong() {
        assertInvalid("the header deliver-after is '-5', not a duration such as 30m", "deliver-after", "-5");
        assertInvalid("the header deliver-at is 'noon', not a time such as 2027-01-31T18:00:00Z", "deliver-at", "noon");
        assertInvalid("it would wait for more than 3650 days", "deliver-after", "9999d");
        assertInvalid("it has both headers, deliver-after and deliver-at", "deliver-after", "1", "deliver-at", "1");
        assertInvalid("a record with the header deliver-cancel needs a key", "deliver-cancel", "");
    }
}
