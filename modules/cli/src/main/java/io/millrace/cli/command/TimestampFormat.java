package io.millrace.cli.command;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/// Formats timestamps for people, with a fixed length and in UTC: `2026-11-21T08:00:00.000Z`.
public final class TimestampFormat {

    private static final DateTimeFormatter FORMATTER =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    private TimestampFormat() {}

    /// @param timestampMs milliseconds since 1970; -1 means no timestamp and gives `-`
    public static String formatUtc(long timestampMs) {
        return timestampMs == -1 ? "-" : FORMATTER.format(Instant.ofEpochMilli(timestampMs));
    }
}
