package io.millrace.sim.workload;

import java.util.ArrayList;
import java.util.List;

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
        long lastStartNs = Long.MIN_VALUE;
        for (var write : writes) if (write.endNs < requestNs) lastStartNs = Math.max(lastStartNs, write.startNs);
        for (var write : writes)
            if (write.value.equals(value) && write.startNs <= responseNs && write.endNs >= lastStartNs) return true;
        return false;
    }

    @Override
    public String toString() {
        var last = new StringBuilder();
        for (var write : writes.subList(Math.max(0, writes.size() - 5), writes.size()))
            last.append(' ').append(write.value).append(write.endNs == NEVER ? "?" : "");
        return "the last values are" + last;
    }
}
