package io.millrace.sim.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Checks reads of a value that clients write and read concurrently, when writes take time and some are never
/// answered.
///
/// A read may return the value of any write that had started, unless a later write was certainly complete
/// before the read.
public final class Register<V> {

    private static final long NEVER = Long.MAX_VALUE;

    /// A write. Its end is [#NEVER] until it is acknowledged.
    public static final class Write {
        private final Object value;
        private final long startNs;
        private long endNs = NEVER;

        private Write(Object value, long startNs) {
            this.value = value;
            this.startNs = startNs;
        }
    }

    private final List<Write> writes = new ArrayList<>();

    /// @param initial the initial value
    public Register(V initial) {
        startWrite(initial, Long.MIN_VALUE).endNs = Long.MIN_VALUE;
    }

    public Write startWrite(V value, long nowNs) {
        var write = new Write(value, nowNs);
        writes.add(write);
        return write;
    }

    public void onAcknowledged(Write write, long nowNs) {
        write.endNs = nowNs;
    }

    /// The write failed, so it must never be visible.
    public void onRefused(Write write) {
        writes.remove(write);
    }

    /// Whether `value` is a valid result of a read that was sent at `requestNs` and answered at `responseNs`.
    public boolean isValidRead(V value, long requestNs, long responseNs) {
        return validReads(requestNs, responseNs).anyMatch(value::equals);
    }

    /// All valid results of such a read.
    public Stream<Object> validReads(long requestNs, long responseNs) {
        long lastStartNs = writes.stream()
                .filter(write -> write.endNs < requestNs)
                .mapToLong(write -> write.startNs)
                .max()
                .orElse(Long.MIN_VALUE);
        return writes.stream()
                .filter(write -> write.startNs <= responseNs && write.endNs >= lastStartNs)
                .map(write -> write.value);
    }

    @Override
    public String toString() {
        var last = new StringBuilder();
        for (var write : writes.subList(Math.max(0, writes.size() - 5), writes.size()))
            last.append(' ').append(write.value).append(write.endNs == NEVER ? "?" : "");
        return "the last values are" + last;
    }
}
