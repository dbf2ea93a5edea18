package io.millrace.node.partition;

import io.millrace.net.EventLoopGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disconnects clients while event loops wait for a disk that does not respond. By then other nodes lead the
/// partitions that they can lead, but the blocked loops cannot tell the clients. Runs on the control loop.
///
/// A disk that responds again has much to write, and may hold up a loop for a moment. That loop goes on to answer
/// its clients, so they stay connected.
///
/// The clients of the only broker stay connected too. They have no other node to use, and a producer that is not
/// idempotent would write its unanswered batches twice.
public final class BlockedLoops {

    /// Other loops do not wait any longer for a loop whose thread they share.
    private static final Duration MAX_SHARED_ITERATION = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(BlockedLoops.class);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_ITERATION = Duration.ofMillis(500);

    private final EventLoopGroup loops;
    private final Supplier<Optional<String>> stallReason;
    private final BooleanSupplier hasOtherBrokers;
    private boolean wereBlocked;

    private BlockedLoops(
            EventLoopGroup loops, Supplier<Optional<String>> stallReason, BooleanSupplier hasOtherBrokers) {
        this.loops = loops;
        this.stallReason = stallReason;
        this.hasOtherBrokers = hasOtherBrokers;
    }

    /// Starts to check the loops.
    ///
    /// @param stallReason which disk does not respond at the moment; empty if all respond
    /// @return whether clients are being disconnected; for the control loop
    public static BooleanSupplier watch(
            EventLoopGroup loops, Supplier<Optional<String>> stallReason, BooleanSupplier hasOtherBrokers) {
        var watch = new BlockedLoops(loops, stallReason, hasOtherBrokers);
        loops.control().execute(watch::check);
        return () -> watch.wereBlocked;
    }

    private void check() {
        loops.separateIfBlocked(MAX_SHARED_ITERATION);
        var stall = stallReason.get();
        boolean canFailOver = stall.isPresent() && hasOtherBrokers.getAsBoolean();
        boolean areBlocked = (wereBlocked || canFailOver) && loops.disconnectIfBlocked(MAX_ITERATION);
        if (areBlocked && !wereBlocked)
            LOG.warn("disconnecting clients, so that they use other nodes: {}", stall.orElseThrow());
        wereBlocked = areBlocked;
        loops.control().schedule(CHECK_INTERVAL.toNanos(), this::check);
    }
}
