package io.millrace.quorum.image;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Holds the newest metadata image of this node, from whichever source, and the promises that wait for a newer
/// one.
///
/// Invariant: the image never moves backwards.
public final class MetadataCache {

    private record Waiter(long index, Consumer<ClusterImage> callback) {}

    private final Loop quorumLoop;
    private final List<Waiter> waiters = new ArrayList<>();
    private volatile ClusterImage newest = ClusterImage.EMPTY;

    /// @param quorumLoop the event loop on which images are published
    public MetadataCache(Loop quorumLoop) {
        this.quorumLoop = quorumLoop;
    }

    /// The newest image. Thread-safe.
    public ClusterImage newest() {
        return newest;
    }

    /// An image with a larger index than `index`: at once if there is one, else as soon as it is published.
    ///
    /// @param loop the event loop of the calling thread, on which the promise completes
    public Promise<ClusterImage> imageAfter(long index, Loop loop) {
        var image = newest;
        if (image.index() > index) return Promise.completed(image);
        var promise = new Promise<ClusterImage>();
        var waiter = new Waiter(index, newer -> completeOn(promise, newer, loop));
        quorumLoop.execute(() -> {
            if (newest.index() > index) waiter.callback().accept(newest);
            else waiters.add(waiter);
        });
        return promise;
    }

    /// Publishes an image, on the quorum loop. Ignored if it is not newer.
    public void publish(ClusterImage image) {
        if (image.index() <= newest.index()) return;
        newest = image;
        var ready = new ArrayList<Waiter>();
        waiters.removeIf(waiter -> image.index() > waiter.index() && ready.add(waiter));
        ready.forEach(waiter -> waiter.callback().accept(image));
    }

    /// Completes a promise on the event loop that it belongs to.
    public static <T> void completeOn(Promise<T> promise, T value, Loop loop) {
        if (loop.inEventLoop()) promise.complete(value);
        else loop.execute(() -> promise.complete(value));
    }
}
