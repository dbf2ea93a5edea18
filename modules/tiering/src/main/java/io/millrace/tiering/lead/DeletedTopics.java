package io.millrace.tiering.lead;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.access.StoreAccess;
import java.util.ArrayList;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the objects of deleted topics, after the same delay as other garbage. Only a tombstone in the image
/// counts: a topic that is merely unknown may have been created after the backup that this cluster was restored
/// from. One node does this, on its first event loop.
public final class DeletedTopics {

    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);
    private static final int MAX_DELETING = 8;

    /// Uploads that were under way may arrive after a topic's objects are deleted. So the store is searched again
    /// after this many delays of deletions.
    private static final int DELAYS_PER_SEARCH = 72;

    private final StoreAccess access;
    private final Permits deletions = new Permits(MAX_DELETING);

    /// The topics that were deleted in this image are next; null if no search is planned.
    private @Nullable ClusterImage planned;
    private long dueMs;
    private boolean hasNewDeletions = true;
    private boolean isRunning;
    private boolean isFailing;

    public DeletedTopics(StoreAccess access) {
        this.access = access;
    }

    /// Runs on every node, whenever the image has changed.
    public void onMetadataUpdate(ClusterImage before) {
        hasNewDeletions =
                hasNewDeletions || !access.image().deltaSince(before).deleted().isEmpty();
    }

    /// Runs on the responsible node, at each tick of the store's clock.
    public void tick() {
        var image = planned;
        if (image == null) plan();
        else if (!isRunning && access.mayDelete(dueMs)) run(image);
    }

    private void plan() {
        long idleMs = access.time().nowMs() - dueMs;
        if (!hasNewDeletions
                && idleMs
                        < DELAYS_PER_SEARCH
                                * Math.max(
                                        access.config().deleteDelay().toMillis(),
                                        access.config().tick().toMillis())) return;
        hasNewDeletions = false;
        planned = access.image();
        dueMs = access.deletionDueMs();
    }

    /// A topic whose objects cannot be deleted holds up neither the other topics, nor those that are deleted later.
    private void run(ClusterImage image) {
        isRunning = true;
        var firstFailure = new ArrayList<StoreResult<Boolean>>(1);
        Steps.forEachPage(
                        after -> access.store().listFolders(ObjectKeys.TOPICS, after, access.loop()),
                        page -> Steps.forEach(
                                page.entries(),
                                folder -> ObjectKeys.topicOf(folder.key())
                                        .filter(image::wasDeleted)
                                        .map(this::deleteObjects)
                                        .orElseGet(Steps::done)
                                        .flatMap(result -> {
                                            if (result instanceof StoreResult.Failed<Boolean> && firstFailure.isEmpty())
                                                firstFailure.add(result);
                                            return Steps.done();
                                        })))
                .map(listed -> firstFailure.isEmpty() ? listed : firstFailure.getFirst())
                .thenAccept(result -> {
                    isRunning = false;
                    if (result instanceof StoreResult.Failed<Boolean>(var failure)) {
                        if (!isFailing)
                            LOG.warn("the objects of deleted topics cannot be deleted now: {}", failure.message());
                    } else planned = null;
                    isFailing = planned != null;
                    if (hasNewDeletions) planned = null;
                });
    }

    private Promise<StoreResult<Boolean>> deleteObjects(Uuid topic) {
        var prefix = ObjectKeys.prefix(topic);
        return Steps.forEachPage(after -> access.store().list(prefix, after, access.loop()), page -> {
            var results = page.entries().stream()
                    .filter(entry -> entry.key().startsWith(prefix))
                    .map(entry -> deletions.run(1, () -> delete(entry.key())))
                    .toList();
            return Promise.allOf(results).flatMap(all -> Steps.forEach(all, Promise::completed));
        });
    }

    private Promise<StoreResult<Boolean>> delete(String key) {
        return access.mayDelete(dueMs)
                ? access.store().delete(key, access.loop())
                : Promise.completed(StoreResult.failed(
                        StoreFailure.Kind.UNAVAILABLE, "it is not certain that the store is still this cluster's"));
    }
}
