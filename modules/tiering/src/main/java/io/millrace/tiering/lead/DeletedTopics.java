package io.millrace.tiering.lead;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.garbage.Deletions;
import io.millrace.tiering.garbage.Evidence;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Reading;
import io.millrace.tiering.garbage.RestoreNotes;
import io.millrace.tiering.garbage.Retirements;
import io.millrace.tiering.garbage.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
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
        var listed = access.store().listAllFolders(ObjectKeys.TOPICS, access.loop());
        var tried = listed.then(folders -> {
            var topics = folders.stream()
                    .flatMap(folder -> ObjectKeys.topicOf(folder.key()).stream())
                    .filter(image::wasDeleted)
                    .toList();
            return Retirements.update(access, ObjectKeys.TOPICS, topics.stream().mapToLong(IdSet::idOf))
                    .then(retirements -> Task.tryEach(topics, 1, topic -> deleteObjects(topic, retirements)));
        });
        tried.thenAccept(result -> {
            isRunning = false;
            if (result instanceof Result.Failed<?>(var failure)) {
                if (!isFailing) LOG.warn("the objects of deleted topics cannot be deleted now: {}", failure.message());
            } else planned = null;
            isFailing = planned != null;
            if (hasNewDeletions) planned = null;
        });
    }

    /// What a restore has not adopted stays, and so do the notes that say so.
    private Task<?> deleteObjects(Uuid topic, Retirements retirements) {
        long nowMs = access.committedMs();
        if (retirements.verdict(IdSet.idOf(topic), nowMs) instanceof Verdict.Wait) return Task.done();
        var reader = new RestoreNotes.Reader(access);
        var verdicts = new HashSet<Verdict>();
        var deleted = deleteBelow(
                ObjectKeys.prefix(topic),
                key -> reader.read(key).then(RestoreNotes::requireReadable).map(notes -> {
                    var evidence = new Evidence(Evidence.Owner.DELETED, new Reading.Absent<>(), notes, false);
                    var verdict =
                            Verdict.ofSweep(key, Verdict.Writer.EARLIER_LEADER, evidence.with(retirements), nowMs);
                    verdicts.add(verdict);
                    return verdict instanceof Verdict.Delete;
                }));
        var ofNotes = ObjectKeys.note(access.image().clusterId(), ObjectKeys.prefix(topic), "");
        return deleted.then(_ -> verdicts.contains(new Verdict.Keep(Verdict.Reason.UNADOPTED))
                ? Task.done()
                : deleteBelow(ofNotes, _ -> Task.of(true)));
    }

    private Task<?> deleteBelow(String prefix, Function<String, Task<Boolean>> mayGo) {
        return access.store().forEachPage(prefix, access.loop(), page -> {
            var listed = page.entries().stream().map(Listing.Entry::key).filter(key -> key.startsWith(prefix));
            var keys = new ArrayList<String>();
            return Task.forEach(listed.toList(), key -> mayGo.apply(key).map(goes -> goes && keys.add(key)))
                    .then(_ -> Deletions.dueAt(dueMs, access).run(keys.stream()));
        });
    }
}
