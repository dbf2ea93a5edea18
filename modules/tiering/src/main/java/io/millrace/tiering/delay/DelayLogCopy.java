package io.millrace.tiering.delay;

import io.millrace.model.OffsetRange;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The batches of one partition of `__delayed_records` in the store. A backup only lists them, so it stays small, and
/// stores only what is new.
///
/// @param parts     in order. Where the log was deleted before it could be copied, there is a gap
/// @param isCurrent whether it has all that was committed at the time of its backup
public record DelayLogCopy(List<Part> parts, boolean isCurrent) {

    public static final DelayLogCopy EMPTY = new DelayLogCopy(List.of(), true);

    /// An object with whole batches.
    ///
    /// @param retiredMs since when the log has not had these offsets, on the wall clock; [#IN_USE] while it does
    public record Part(String key, OffsetRange offsets, int sizeBytes, int crc, long retiredMs) {

        static final long IN_USE = Long.MAX_VALUE;
    }

    /// Whether no entry is missing in between or at the end.
    public boolean isWhole() {
        return isCurrent
                && IntStream.range(1, parts.size())
                        .allMatch(i -> parts.get(i - 1).offsets().end()
                                == parts.get(i).offsets().first());
    }

    /// Ends before the first missing part that the log still has, so that the rest is copied again.
    public DelayLogCopy without(Set<String> missingKeys) {
        var intact = parts.stream()
                .takeWhile(part -> part.retiredMs() != Part.IN_USE || !missingKeys.contains(part.key()))
                .toList();
        return new DelayLogCopy(intact, isCurrent && intact.size() == parts.size());
    }

    /// A part outlives its offsets in the log until the deliveries of its records are uploaded.
    ///
    /// @param deliveredMs the store has all that was delivered by then
    DelayLogCopy retire(long logStart, long nowMs, long deliveredMs) {
        var marked = parts.stream()
                .map(part -> part.offsets().end() > logStart
                        ? part
                        : new Part(part.key, part.offsets, part.sizeBytes, part.crc, Math.min(part.retiredMs, nowMs)));
        var needed = marked.dropWhile(part -> part.retiredMs() < deliveredMs).toList();
        return new DelayLogCopy(needed, isCurrent);
    }
}
