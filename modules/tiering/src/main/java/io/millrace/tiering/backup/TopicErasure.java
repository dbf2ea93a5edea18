package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Deletion;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.garbage.Deletions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// One step of a [StorageQuery.Erase]: deletes a page of objects. Belongs to the first event loop.
///
/// Invariant: an object is deleted only if a tombstone names its topic, and the newest backup has that tombstone.
/// So a restore of the cluster misses no object.
final class TopicErasure {

    private static final Duration PROBE_TIME = Duration.ofSeconds(10);

    private final StoreAccess access;
    private final Backups backups;
    private final StorageQuery.Erase query;
    private final List<Listing.Entry> objects = new ArrayList<>();

    TopicErasure(StoreAccess access, Backups backups, StorageQuery.Erase query) {
        this.access = access;
        this.backups = backups;
        this.query = query;
    }

    /// Call this once.
    Promise<StorageAnswer> run() {
        if (!access.image().level().includes(ClusterLevel.UNDO))
            return Promise.completed(new StorageAnswer.Failed(
                    Errors.POLICY_VIOLATION, "topics can be erased after: millrace cluster upgrade"));
        return access.awaitStart()
                .then(_ -> access.within(PROBE_TIME, backups.probe()))
                .then(_ -> access.holds().refresh(access))
                .then(_ -> mayDelete()
                        ? erase(deletionsIn(access.image()))
                        : Task.<StorageAnswer>failed("nothing may be deleted there now"))
                .orElse(this::refusal);
    }

    private boolean mayDelete() {
        return access.mayDelete() && access.holds().allowsDeletion();
    }

    private List<Deletion> deletionsIn(ClusterImage image) {
        return image.remoteLogs().undo().deletions().stream()
                .filter(deletion -> deletion.kind() == Deletion.Kind.TOPIC
                        && deletion.name().equals(query.topic())
                        && image.wasDeleted(deletion.topic()))
                .toList();
    }

    private Task<StorageAnswer> erase(List<Deletion> deletions) {
        int partitions = deletions.stream()
                .mapToInt(deletion -> deletion.saved().partitions())
                .sum();
        return Task.forEach(deletions, () -> objects.isEmpty() && !query.isDryRun(), this::list)
                .then(_ -> objects.isEmpty() ? Task.done() : backups.takeNow().then(_ -> delete()))
                .map(_ -> new StorageAnswer.Discarded(
                        partitions,
                        objects.size(),
                        objects.stream().mapToLong(Listing.Entry::sizeBytes).sum(),
                        0));
    }

    private Task<?> list(Deletion deletion) {
        var prefix = ObjectKeys.prefix(deletion.topic());
        return access.store()
                .list(prefix, "", access.loop())
                .onSuccess(page -> page.entries().stream()
                        .filter(entry -> entry.key().startsWith(prefix))
                        .forEach(objects::add));
    }

    private Task<?> delete() {
        return new Deletions(access.store(), access.loop(), this::mayDelete)
                .run(objects.stream().map(Listing.Entry::key));
    }

    private StorageAnswer refusal(Failure failure) {
        return new StorageAnswer.Failed(
                Errors.POLICY_VIOLATION,
                "the records of %s cannot be erased: %s. See `millrace storage status`"
                        .formatted(query.topic(), failure.message()));
    }
}
