package io.millrace.replica;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Visits many partitions on an event loop, with pauses in which the loop serves requests. A visit takes
/// microseconds, because little of a partition is in the processor's cache.
final class SlicedScan {

    private static final int MIN_SLICE_SIZE = 64;

    /// With more partitions the slices grow, so that a scan also ends soon on a loop with long iterations.
    private static final int MAX_SLICES = 32;

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private SlicedScan() {}

    /// Visits the first slice at once, and completes after the last slice. Partitions may close in between.
    static <T> Promise<Boolean> run(Loop loop, List<T> items, Consumer<T> visitor) {
        var done = new Promise<Boolean>();
        runFrom(0, loop, items, visitor, done);
        return done;
    }

    private static <T> void runFrom(int first, Loop loop, List<T> items, Consumer<T> visitor, Promise<Boolean> done) {
        int end = Math.min(items.size(), first + sliceSize(items.size()));
        items.subList(first, end).forEach(visitor);
        if (end == items.size()) done.complete(true);
        else loop.schedule(PAUSE_NS, () -> runFrom(end, loop, items, visitor, done));
    }

    /// How many of `count` partitions are visited without a pause.
    static int sliceSize(int count) {
        return Math.max(MIN_SLICE_SIZE, Math.ceilDiv(count, MAX_SLICES));
    }
}
