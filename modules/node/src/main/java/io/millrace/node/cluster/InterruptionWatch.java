package io.millrace.node.cluster;

import io.millrace.metadata.image.Node;
import io.millrace.model.system.Interruptions;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Tells the [Interruptions] of an active node that it runs, and whether it is fenced. Runs on the control loop.
///
/// @param areLoopsBlocked whether clients are sent to other nodes because a disk hangs
public record InterruptionWatch(
        Interruptions interruptions, Quorum quorum, int nodeId, BooleanSupplier areLoopsBlocked, Loop loop) {

    private static final Duration INTERVAL = Duration.ofMillis(250);

    /// Starts the ticks. Any thread.
    public void start() {
        loop.execute(this::tick);
    }

    private void tick() {
        interruptions.onTick(areLoopsBlocked.getAsBoolean() || mayBeFenced());
        loop.schedule(INTERVAL.toNanos(), this::tick);
    }

    /// A node that is cut off learns of its fencing only afterwards.
    private boolean mayBeFenced() {
        var image = quorum.image();
        return image.nodes().size() > 1
                && (image.node(nodeId).filter(Node::isFenced).isPresent()
                        || !quorum.peers().hadQuorumContactWithin(Quorum.MIN_SESSION_TIMEOUT, Long.MAX_VALUE));
    }
}
