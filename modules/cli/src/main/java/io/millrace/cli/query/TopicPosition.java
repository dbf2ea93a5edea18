package io.millrace.cli.query;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/// A position in a topic, such as `--from` and `--to` take it. [#resolve] turns it into an offset for each
/// partition.
///
/// | text | position |
/// |---|---|
/// | `earliest`, `latest` | the first record; after the last record |
/// | `1200` | offset 1200 |
/// | `-10` | ten offsets before the end of each partition |
/// | `-1h`, `-1h30m` | the first record of the last hour |
/// | `2026-11-21T08:00:00Z`, `2026-11-21T08:00`, `2026-11-21` | the first record since then; UTC without a zone |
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

    /// Parses the forms in the table above.
    ///
    /// @param nowMs the current time, from which durations such as `-1h` are subtracted
    static TopicPosition parse(String text, long nowMs) throws CommandException {
        if (text.equals("earliest")) return new Earliest();
        if (text.equals("latest")) return new Latest();
        if (NUMBER.matcher(text).matches()) return new At(Long.parseLong(text));
        if (text.startsWith("@") && NUMBER.matcher(text.substring(1)).matches()) {
            return new Since(Long.parseLong(text.substring(1)));
        }
        if (text.startsWith("-")) {
            var rest = text.substring(1);
            if (NUMBER.matcher(rest).matches() && Long.parseLong(rest) > 0) return new Last(Long.parseLong(rest));
            if (DurationFormat.isDuration(rest)) {
                return new Since(Math.max(0, nowMs - DurationFormat.parse(rest).toMillis()));
            }
        }
        return new Since(parseInstant(text).toEpochMilli());
    }

    private static Instant parseInstant(String text) throws CommandException {
        try {
            if (text.length() <= 10) return LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
            int time = text.indexOf('T');
            boolean zoned = time > 0 && text.substring(time).matches(".*([Zz]|[+-]\\d\\d:?\\d\\d)");
            return zoned
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "'" + text + "' is not a place in a topic",
                    "use earliest, latest, an offset, -N for the last N, -1h, or a time such as 2026-11-21T08:00:00Z",
                    e);
        }
    }

    /// The offset of this position in each partition, limited to the range from its first offset to its end.
    default Map<TopicPartition, Long> resolve(Set<TopicPartition> partitions, OffsetLookup lookup) throws Exception {
        var bounds = OffsetBounds.of(partitions, lookup);
        Map<TopicPartition, Long> since =
                this instanceof Since(long timestampMs) ? lookup.sinceTimestamp(partitions, timestampMs) : Map.of();
        var found = new TreeMap<TopicPartition, Long>(OffsetLookup.PARTITION_ORDER);
        for (var partition : partitions) {
            long end = bounds.endOffset(partition);
            long offset = switch (this) {
                case Earliest() -> bounds.startOffset(partition);
                case Latest() -> end;
                case At(long exact) -> exact;
                case Last(long count) -> end - count;
                case Since _ -> since.getOrDefault(partition, end);
            };
            found.put(partition, bounds.clamp(partition, offset));
        }
        return found;
    }
}
