package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.quorum.QuorumMessages.FetchMetadataResponse;
import io.millrace.quorum.image.ImageWorker;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes the whole image for the nodes that fetch it. After an outage all nodes do so at once, and share the
/// result. Runs on the quorum loop.
///
/// Invariant: a response has an image that was the newest at or after its request. A node would take an older
/// image for a quorum that has lost metadata.
final class FullImages {

    private record Encoding(long index, int leader, Promise<ImageWorker.Outcome<ByteBuffer>> response) {}

    private final Supplier<ClusterImage> newest;
    private final IntSupplier leader;
    private final ImageWorker worker;
    private @Nullable Encoding latest;

    /// @param leader the controller to name in a response
    FullImages(Supplier<ClusterImage> newest, IntSupplier leader, ImageWorker worker) {
        this.newest = newest;
        this.leader = leader;
        this.worker = worker;
    }

    /// An encoded [FetchMetadataResponse].
    Promise<ByteBuffer> response() {
        var image = newest.get();
        int leaderId = leader.getAsInt();
        if (latest == null || latest.index() != image.index() || latest.leader() != leaderId) {
            if (latest != null && !latest.response().isDone())
                return latest.response().flatMap(_ -> response());
            latest = new Encoding(
                    image.index(), leaderId, worker.attempt(ImageWorker.isLarge(image), () -> encode(image, leaderId)));
        }
        return latest.response().map(outcome -> outcome.get().duplicate());
    }

    private static ByteBuffer encode(ClusterImage image, int leader) {
        byte[] snapshot = new ImageSnapshot(EntryId.NONE, image).encode();
        if (ImageWorker.isLarge(image) && Deflated.isAllowedIn(image)) snapshot = Deflated.of(snapshot);
        return new FetchMetadataResponse(
                        leader, QuorumMessages.UpdateKind.IMAGE, image.index(), ByteBuffer.wrap(snapshot))
                .encode();
    }
}
