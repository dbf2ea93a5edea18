package io.millrace.sim;

import java.nio.file.Path;
import java.util.function.Predicate;

/// A disk fault to inject: of the operations of one kind on certain files, the `nth` fails, and maybe some after
/// it.
public final class SimDiskFault {

    /// The operations that can fail.
    public enum Kind {
        READ,
        WRITE,
        SYNC,
        DIRECTORY_CHANGE
    }

    private final Kind kind;
    private final Predicate<Path> files;
    private final int nth;
    private final int times;
    private int matchCount;

    /// @param nth   the first operation that fails, counted from 1
    /// @param times how many operations fail from there on
    public SimDiskFault(Kind kind, Predicate<Path> files, int nth, int times) {
        this.kind = kind;
        this.files = files;
        this.nth = nth;
        this.times = times;
    }

    /// Counts this operation, and returns whether it fails.
    boolean matches(Kind operation, Path file) {
        if (operation != kind || !files.test(file)) return false;
        matchCount++;
        return matchCount >= nth && matchCount - nth < times;
    }

    @Override
    public String toString() {
        return "%s number %d, %d times, %d seen".formatted(kind, nth, times, matchCount);
    }
}
