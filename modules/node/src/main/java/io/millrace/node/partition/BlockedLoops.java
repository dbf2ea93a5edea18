package io.millrace.node.partition;

import io.millrace.model.LogDirStatus;
import io.millrace.net.EventLoopGroup;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disconnects clients while event loops wait for a disk that does not respond. By then other nodes lead the
/// partitions that they can lead, but the blocked loops cannot tell the clients. Runs on the control loop.
public final class BlockedLoops {

    /// Other loops do not wait any longer for a loop whose thread they share.
    private static final Duration MAX_SHARED_ITERATION = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(BlockedLoops.class);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_ITERATION = Duration.ofMillis(500);

    private final EventLoopGroup loops;
    private final Supplier<LogDirStatus> logDir;
    private boolean wereBlocked;

    private BlockedLoops(EventLoopGroup loops, Supplier<LogDirStatus> logDir) {
        this.loops = loops;
        this.logDir = logDir;
    }

    /// Starts to check the loops.
    ///
    /// @param logDir the current status of the log directory
    public static void watch(EventLoopGroup loops, Supplier<LogDirStatus> logDir) {
        loops.control().execute(new BlockedLoops(loops, logDir)::check);
    }

    private void check() {
        loops.separateIfBlocked(MAX_SHARED_ITERATION);
        var status = logDir.get();
        boolean areBlocked = (wereBlocked || status.state() == LogDirStatus.State.STALLED)
                && loops.disconnectIfBlocked(MAX_ITERATION);
        if (areBlocked && !wereBlocked)
            LOG.warn("disconnecting clients, so that they use other nodes: {}", status.reason());
        wereBlocked = areBlocked;
        loops.control().schedule(CHECK_INTERVAL.toNanos(), this::check);
    }
}
