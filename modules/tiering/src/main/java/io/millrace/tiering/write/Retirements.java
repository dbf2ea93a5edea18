package io.millrace.tiering.write;

import io.millrace.model.Task;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/// Keeps what the cluster no longer needs for as long as backups name it; see [TieringConfig#history].
///
/// A [Note] has pairs of an id and the time at which it was first found unneeded, so that restarts and leader changes
/// do not begin the wait again. A lost note only delays deletions.
public final class Retirements {

    /// Searches for garbage are this many delays of deletions apart: twelve hours by default.
    private static final int DELAYS_PER_SEARCH = 72;

    private static final int SEARCHES_PER_HISTORY = 8;

    private Retirements() {}

    /// The time between two searches for garbage.
    public static Duration searchInterval(TieringConfig config) {
        var interval = config.deleteDelay().multipliedBy(DELAYS_PER_SEARCH);
        var part = config.history().dividedBy(SEARCHES_PER_HISTORY);
        return part.isZero() || interval.compareTo(part) < 0 ? interval : part;
    }

    /// The items whose wait is over.
    ///
    /// @param retired all that is unneeded below `prefix`
    public static <T> Task<List<T>> expired(
            StoreAccess access, String prefix, List<T> retired, ToLongFunction<T> idOf) {
        long historyMs = access.config().history().toMillis();
        if (historyMs == 0) return Task.of(retired);
        var note = access.note(prefix, "retired");
        return ConfirmedRead.find(note::read).then(read -> {
            var before = read.orElse(new long[0]);
            var sinceMs = new HashMap<Long, Long>();
            for (int i = 0; i + 1 < before.length; i += 2) sinceMs.put(before[i], before[i + 1]);
            long nowMs = access.image().remoteLogs().clock().nowMs();
            var after = retired.stream()
                    .mapToLong(idOf)
                    .flatMap(id -> LongStream.of(id, sinceMs.getOrDefault(id, nowMs)))
                    .toArray();
            var expired = retired.stream()
                    .filter(item -> nowMs - sinceMs.getOrDefault(idOf.applyAsLong(item), nowMs) >= historyMs)
                    .toList();
            return (Arrays.equals(before, after) ? Task.done() : note.write(after)).map(_ -> expired);
        });
    }
}
