package io.millrace.net;

import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Counts the open inbound connections, in total and per address, against the limits. [#acquire] is called on the
/// accepting loop, [#release] on any.
final class ConnectionQuotas {

    private final int maxTotal;
    private final int maxPerAddress;
    private final AtomicInteger total = new AtomicInteger();
    private final ConcurrentHashMap<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();

    ConnectionQuotas(int maxTotal, int maxPerAddress) {
        this.maxTotal = maxTotal;
        this.maxPerAddress = maxPerAddress;
    }

    /// Counts a new connection. Returns null if it is within the limits, and then [#release] must follow when it
    /// closes; otherwise the limit that it exceeds.
    ///
    /// @param makesRoom called if there are too many in total: whether one of them is about to be closed
    @Nullable
    CloseReason acquire(InetAddress address, BooleanSupplier makesRoom) {
        if (byAddress.merge(address, 1, Integer::sum) > maxPerAddress) {
            decrement(address);
            return CloseReason.TOO_MANY_FROM_ADDRESS;
        }
        if (total.get() >= maxTotal && !makesRoom.getAsBoolean()) {
            decrement(address);
            return CloseReason.TOO_MANY;
        }
        total.incrementAndGet();
        return null;
    }

    void release(InetAddress address) {
        total.decrementAndGet();
        decrement(address);
    }

    private void decrement(InetAddress address) {
        byAddress.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    }
}
