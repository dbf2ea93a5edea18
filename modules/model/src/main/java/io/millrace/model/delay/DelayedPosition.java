package io.millrace.model.delay;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/// The place of a delayed record among those of its topic. It does not change while the record waits.
///
/// @param dueMs   when the record is due, in milliseconds since 1970
/// @param arrival orders the records of a partition that are due at the same time
public record DelayedPosition(long dueMs, int partition, long arrival) implements Comparable<DelayedPosition> {
    /// Before all records.
    public static final DelayedPosition START = new DelayedPosition(-1, 0, 0);

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-(\\d{1,9})-(\\d{1,18})");
    private static final Comparator<DelayedPosition> ORDER = Comparator.comparingLong(DelayedPosition::dueMs)
            .thenComparingInt(DelayedPosition::partition)
            .thenComparingLong(DelayedPosition::arrival);

    /// Reads what [#toString] has written; empty for any other text.
    public static Optional<DelayedPosition> parse(String text) {
        var parts = TEXT.matcher(text);
        if (!parts.matches()) return Optional.empty();
        return Optional.of(new DelayedPosition(
                Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)), Long.parseLong(parts.group(3))));
    }

    @Override
    public int compareTo(DelayedPosition other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return dueMs + "-" + partition + "-" + arrival;
    }
}
