package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-11-21T08:00:00Z",
                "2026-11-21 08:00z",
                "2026-11-21 08:00:00 UTC",
                "2026-11-21T09:00:00+0100",
                "2026-11-21 09:00:00 +0100",
                "2026-11-21 09:00:00,000000000+01:00",
                "2026-11-21 09:00:00.0+01",
                "2026-11-21 04:30-0330"
            })
    void everySpellingIsTheSameTime(String text) {
        assertEquals(Instant.parse("2026-11-21T08:00:00Z"), Instant.parse(TimeText.toIso(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-11-21T08:00:00", "2026-11-21", "2026-11-21 08:00 CET", "21.11.2026 08:00", "-1h"})
    void nothingIsGuessed(String text) {
        assertEquals(text, TimeText.toIso(text));
    }
}
