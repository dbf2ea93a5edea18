package io.millrace.replica.read;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Notices when the same offset is fetched again and again although there are records: then the receiver cannot
/// use them, because they are corrupt. Others may do the same by chance, so this is only a reason to verify the
/// records.
///
/// Remembers a few offsets. One that was fetched repeatedly is not replaced by those of other readers, which fetch
/// many new offsets a second at the end of the log.
public final class RepeatedFetches {

    private static final int MIN_FETCHES = 8;
    private static final long MIN_NS = TimeUnit.SECONDS.toNanos(1);

    /// Groups that read the end of the log fetch each offset several times, too, but all at about the same time.
    private static final long MIN_REPETITION_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// After a longer time, a fetch of the same offset is no repetition.
    private static final long MAX_GAP_NS = TimeUnit.SECONDS.toNanos(5);

    /// Consumers that read the same records again and again look the same as those that are stuck. So an offset is
    /// reported again only after this time.
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /// A power of two.
    private static final int OFFSETS = 16;

    private static final Report[] NO_REPORTS = {};

    private final long[] offsets = new long[OFFSETS];
    private final long[] sinceNs = new long[OFFSETS];
    private final long[] lastNs = new long[OFFSETS];
    private final int[] counts = new int[OFFSETS];

    /// The last report of each slot, whose offset another one may have replaced since. Empty until the first
    /// report.
    private @Nullable Report[] reports = NO_REPORTS;

    private record Report(long offset, long atNs) {}

    /// An existing record is fetched.
    ///
    /// @return whether to verify the records there; true after a second, then about every ten seconds
    public boolean isStuck(long offset, long nowNs) {
        int slot = (int) offset & (OFFSETS - 1);
        boolean isRecent = counts[slot] > 0 && nowNs - lastNs[slot] < MAX_GAP_NS;
        if (offsets[slot] != offset || !isRecent) {
            if (isRecent && lastNs[slot] - sinceNs[slot] >= MIN_REPETITION_NS) return false;
            offsets[slot] = offset;
            sinceNs[slot] = nowNs;
            counts[slot] = 0;
        }
        lastNs[slot] = nowNs;
        counts[slot]++;
        if (counts[slot] < MIN_FETCHES || nowNs - sinceNs[slot] < MIN_NS) return false;
        counts[slot] = 0;
        if (reports.length == 0) reports = new Report[OFFSETS];
        var last = reports[slot];
        if (last != null && last.offset() == offset && nowNs - last.atNs() < REPORT_INTERVAL_NS) return false;
        reports[slot] = new Report(offset, nowNs);
        return true;
    }
}
