package io.millrace.tiering.garbage;

import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.LongStream;

/// Keeps what the cluster no longer needs for as long as backups name it; see [TieringConfig#history].
///
/// A [Note] has pairs of an id and the time at which it was first found unneeded, so that restarts and leader
/// changes do not begin the wait again. A lost note only delays deletions.
public record Retirements(Map<Long, Long> sinceMs, long historyMs) implements Note.Content {

    /// Searches for garbage are this many delays of deletions apart: twelve hours by default.
    private static final int DELAYS_PER_SEARCH = 72;

    private static final int SEARCHES_PER_HISTORY = 8;

    /// No wait ends before the note is read.
    static final Retirements UNREAD = new Retirements(Map.of(), Long.MAX_VALUE);

    /// The time between two searches for garbage.
    public static Duration searchInterval(TieringConfig config) {
        var interval = config.deleteDelay().multipliedBy(DELAYS_PER_SEARCH);
        var part = config.history().dividedBy(SEARCHES_PER_HISTORY);
        return part.isZero() || interval.compareTo(part) < 0 ? interval : part;
    }

    /// Whether the wait of something unneeded is over.
    public Verdict verdict(long id, long nowMs) {
        long firstMs = sinceMs.getOrDefault(id, nowMs);
        if (nowMs - firstMs >= historyMs) return new Verdict.Delete();
        return new Verdict.Wait(firstMs + Math.min(historyMs, Long.MAX_VALUE - firstMs));
    }

    /// Brings the note up to date.
    ///
    /// @param retired all that is unneeded below `prefix`
    public static Task<Retirements> update(StoreAccess access, String prefix, LongStream retired) {
        var none = new Retirements(Map.of(), access.config().history().toMillis());
        if (none.historyMs == 0) return Task.of(none);
        var note = new Notes(access).retired(prefix, none.historyMs);
        return note.read().then(read -> {
            var before = read instanceof Reading.Present<Retirements>(var noted) ? noted : none;
            var sinceMs = new LinkedHashMap<Long, Long>();
            retired.forEach(id -> sinceMs.put(id, before.sinceMs.getOrDefault(id, access.committedMs())));
            var after = new Retirements(sinceMs, none.historyMs);
            return after.equals(before) ? Task.of(after) : note.write(after).map(_ -> after);
        });
    }

    static Retirements decode(long[] numbers, long historyMs) {
        var sinceMs = new LinkedHashMap<Long, Long>();
        for (int i = 0; i + 1 < numbers.length; i += 2) sinceMs.put(numbers[i], numbers[i + 1]);
        return new Retirements(sinceMs, historyMs);
    }

    @Override
    public LongStream numbers() {
        return sinceMs.entrySet().stream().flatMapToLong(entry -> LongStream.of(entry.getKey(), entry.getValue()));
    }
}
