package io.millrace.tiering.lead;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.read.Leftovers;
import io.millrace.tiering.write.Deletions;
import io.millrace.tiering.write.Retirements;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the objects of deleted topics, after the same delay as other garbage. Only a tombstone in the image
/// counts: a topic that is merely unknown may have been created after the backup that this cluster was restored
/// from. One node does this, on its first event loop.
public final class DeletedTopics {

    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

    private final StoreAccess access;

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

    /// Uploads that were under way may arrive after a topic's objects are deleted, so the search is repeated.
    private void plan() {
        long idleMs = access.time().nowMs() - dueMs;
        if (!hasNewDeletions
                && idleMs < Retirements.searchInterval(access.config()).toMillis()) return;
        hasNewDeletions = false;
        planned = access.image();
        dueMs = access.deletionDueMs();
    }

    /// A topic whose objects cannot be deleted holds up neither the other topics, nor those that are deleted later.
    private void run(ClusterImage image) {
        isRunning = true;
        var outcomes = new ArrayList<Result<?>>();
        var expired = access.store()
                .listAllFolders(ObjectKeys.TOPICS, access.loop())
                .then(folders -> Retirements.expired(
                        access,
                        ObjectKeys.TOPICS,
                        folders.stream()
                                .flatMap(folder -> ObjectKeys.topicOf(folder.key()).stream())
                                .filter(image::wasDeleted)
                                .toList(),
                        Uuid::getLeastSignificantBits));
        var tried = expired.then(topics -> Task.forEach(
                topics, topic -> deleteObjects(topic).mapResult(result -> Result.of(outcomes.add(result)))));
        tried.then(_ -> Task.forEach(outcomes, Task::completed)).thenAccept(result -> {
            isRunning = false;
            if (result instanceof Result.Failed<?>(var failure)) {
                if (!isFailing) LOG.warn("the objects of deleted topics cannot be deleted now: {}", failure.message());
            } else planned = null;
            isFailing = planned != null;
            if (hasNewDeletions) planned = null;
        });
    }

    /// What a restore has not adopted stays, and so do the notes that say so.
    private Task<?> deleteObjects(Uuid topic) {
        var prefix = ObjectKeys.prefix(topic);
        var leftovers = new Leftovers(access);
        var deleted = deleteBelow(prefix, page -> leftovers.select(page, false));
        return deleted.then(_ -> leftovers.hasFoundAny()
                ? Task.done()
                : deleteBelow(access.note(prefix, "").key(), page -> Task.of(page)));
    }

    private Task<?> deleteBelow(String prefix, Function<List<Listing.Entry>, Task<List<Listing.Entry>>> filter) {
        return access.store()
                .forEachPage(
                        prefix,
                        access.loop(),
                        page -> filter.apply(page.entries().stream()
                                        .filter(entry -> entry.key().startsWith(prefix))
                                        .toList())
                                .then(objects -> Deletions.run(access, objects, () -> access.mayDelete(dueMs))));
    }
}
