package io.millrace.client.offset;

import io.millrace.model.DurationText;
import io.millrace.model.TimeText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/// A position in a topic, as users write it. [#offsetIn] turns it into an offset for each partition.
///
/// | text | position |
/// |---|---|
/// | `earliest`, `latest` | the first record; after the last record |
/// | `offset:1200`, `1200` | offset 1200 |
/// | `end-10`, `-10` | ten offsets before the end of each partition |
/// | `-1h`, `-1h30m` | the first record of the last hour |
/// | `2026-11-21T08:00:00Z`, `2026-11-21T08:00`, `2026-11-21` | the first record since then; UTC without a zone |
/// | `2026-11-21 08:00 +0100` | the same, in the other spellings of [TimeText] |
/// | `@1795248000000` | the same, in milliseconds since 1970 |
public sealed interface TopicPosition {

    record Earliest() implements TopicPosition {}

    record Latest() implements TopicPosition {}

    /// @param offset from 0
    record At(long offset) implements TopicPosition {}

    /// @param count records before the end, above 0
    record Last(long count) implements TopicPosition {}

    /// @param timestampMs milliseconds since 1970
    record Since(long timestampMs) implements TopicPosition {}

    Pattern NUMBER = Pattern.compile("\\d{1,18}");

    /// Parses the forms in the table above; empty for any other text.
    ///
    /// @param nowMs the current time, from which durations such as `-1h` are subtracted
    static Optional<TopicPosition> parse(String text, long nowMs) {
        if (text.equalsIgnoreCase("earliest")) return Optional.of(new Earliest());
        if (text.equalsIgnoreCase("latest") || text.equals("end-0")) return Optional.of(new Latest());
        return numberAfter("", text)
                .or(() -> numberAfter("offset:", text))
                .<TopicPosition>map(At::new)
                .or(() -> numberAfter("end-", text)
                        .or(() -> numberAfter("-", text))
                        .filter(count -> count > 0)
                        .map(Last::new))
                .or(() -> numberAfter("@", text).or(() -> timeMs(text, nowMs)).map(Since::new));
    }

    private static Optional<Long> numberAfter(String prefix, String text) {
        if (!text.startsWith(prefix)) return Optional.empty();
        return Optional.of(text.substring(prefix.length()))
                .filter(NUMBER.asMatchPredicate())
                .map(Long::valueOf);
    }

    private static Optional<Long> timeMs(String text, long nowMs) {
        try {
            var ago = text.startsWith("-") ? DurationText.parse(text.substring(1)) : Optional.<Duration>empty();
            return Optional.of(
                    ago.isPresent()
                            ? Math.max(0, nowMs - ago.get().toMillis())
                            : instant(TimeText.toIso(text)).toEpochMilli());
        } catch (DateTimeException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    private static Instant instant(String text) {
        if (text.length() <= 10) return LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
        int time = text.indexOf('T');
        boolean zoned = time > 0 && text.substring(time).matches(".*([Zz]|[+-]\\d\\d:?\\d\\d)");
        return zoned
                ? OffsetDateTime.parse(text).toInstant()
                : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
    }

    /// [#offsetIn] for each of the partitions, in their order.
    default Map<TopicPartition, Long> offsetsIn(
            Set<TopicPartition> partitions, OffsetBounds bounds, Map<TopicPartition, Long> offsetsAtTime) {
        var found = new LinkedHashMap<TopicPartition, Long>();
        for (var partition : partitions) found.put(partition, offsetIn(partition, bounds, offsetsAtTime));
        return found;
    }

    /// The offset of this position in a partition, limited to the range from its first offset to its end.
    ///
    /// @param offsetsAtTime for [Since], the first offset since that time; without partitions that have none
    default long offsetIn(TopicPartition partition, OffsetBounds bounds, Map<TopicPartition, Long> offsetsAtTime) {
        long end = bounds.endOffset(partition);
        long offset = switch (this) {
            case Earliest() -> bounds.startOffset(partition);
            case Latest() -> end;
            case At(long exact) -> exact;
            case Last(long count) -> end - count;
            case Since _ -> offsetsAtTime.getOrDefault(partition, end);
        };
        return bounds.clamp(partition, offset);
    }
}
