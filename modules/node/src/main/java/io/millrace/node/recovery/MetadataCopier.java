package io.millrace.node.recovery;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of the metadata on the disk of a node that is no voter. If all voters are lost, that is all there
/// is. Runs on the control loop, and writes on other threads.
public final class MetadataCopier implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopier.class);

    /// The pause before each copy. Every copy has the whole image.
    private static final long PAUSE_NS = Duration.ofSeconds(1).toNanos();

    private final RecoveryParticipant participant;
    private final Loop loop;
    private final Clock clock;

    /// Guarded by the lock of this object, so that nothing is written after the node has released its directory.
    private boolean isClosed;

    private boolean hasFailed;

    public MetadataCopier(RecoveryParticipant participant, Loop loop, Clock clock) {
        this.participant = participant;
        this.loop = loop;
        this.clock = clock;
    }

    /// Begins to follow the metadata. Thread-safe.
    public void start() {
        loop.execute(() -> copyAfter(0));
    }

    private void copyAfter(long index) {
        participant
                .quorum()
                .imageAfter(index, loop)
                .thenAccept(image -> loop.schedule(
                        image.partitionCounts().scaleInterval(PAUSE_NS),
                        () -> participant.blocking().execute(this::copy)));
    }

    private synchronized void copy() {
        if (isClosed) return;
        var image = participant.quorum().image();
        store(image);
        long copiedIndex = hasFailed ? 0 : image.index();
        loop.execute(() -> copyAfter(copiedIndex));
    }

    private void store(ClusterImage image) {
        var files = participant.files();
        try {
            boolean isVoter = participant
                    .quorum()
                    .peers()
                    .votersOfOwnLog()
                    .contains(files.identity().nodeId());
            if (isVoter) files.deleteCopy();
            else files.updateCopy(image, clock.wallMs());
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) LOG.warn("cannot store the metadata for a recovery: {}", e.toString());
            hasFailed = true;
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) store(participant.quorum().image());
        isClosed = true;
    }
}
