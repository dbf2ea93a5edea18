package io.millrace.client.storage;

import io.millrace.client.offset.TopicPosition;

/// Parses the option `--at`, which selects a backup.
public final class BackupTime {

    private BackupTime() {}

    /// Milliseconds since 1970, from one of the times that [TopicPosition] lists.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public static long parse(String text, long nowMs) {
        if (TopicPosition.parse(text, nowMs).orElse(null) instanceof TopicPosition.Since(long timeMs)) return timeMs;
        throw new IllegalArgumentException(
                "'%s' is not a time such as 2026-12-24T18:00:00Z, -2h or @1798135200000".formatted(text));
    }
}
