package io.millrace.tiering.read;

import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.Note;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Tells for the keys of a listing whether a restore has left them over; see [Adoption]. Belongs to one event loop.
public final class Leftovers {

    private static final String KEPT_TOPICS = "kept";
    private static final Adoption NOTHING_ADOPTED = Adoption.of(Integer.MAX_VALUE, Stream.empty());

    private final StoreAccess access;

    /// The keys of a partition follow each other, so its adoption is kept.
    private @Nullable PartitionId partition;

    private Adoption adoption = Adoption.NONE;
    private boolean hasFoundAny;

    /// See [#keepTopics]; null until it is read.
    private long @Nullable [] keptTopics;

    public Leftovers(StoreAccess access) {
        this.access = access;
    }

    /// Notes the topics whose objects stay unless an [Adoption] says otherwise: the restored topics, whose adoptions
    /// a copy of the bucket may lack, and the topics that were deleted before, which an earlier backup may have.
    /// The note also has a zero, so every restore leaves a note.
    public static Task<?> keepTopics(Stream<Uuid> topics, ObjectStore store, Executor loop, String clusterId) {
        return new Note(store, loop, ObjectKeys.note(clusterId, ObjectKeys.TOPICS, KEPT_TOPICS))
                .write(Stream.concat(Stream.of(Uuid.ZERO_UUID), topics)
                        .mapToLong(Uuid::getLeastSignificantBits)
                        .sorted()
                        .toArray());
    }

    public Task<Adoption> adoptionOf(PartitionId owner) {
        var topics =
                keptTopics == null ? access.note(ObjectKeys.TOPICS, KEPT_TOPICS).read() : Task.of(keptTopics);
        return topics.then(kept -> {
            keptTopics = kept;
            if (kept.length == 0) return withoutNotes();
            boolean isKept = Arrays.binarySearch(kept, owner.topicId().getLeastSignificantBits()) >= 0;
            var stored = new StoredObjects(access, owner);
            return Adoption.read(stored, access.image().clusterId())
                    .map(found -> isKept && !found.exists() ? NOTHING_ADOPTED : found);
        });
    }

    /// The backups of another cluster show that there was a restore, whose notes are lost.
    private Task<Adoption> withoutNotes() {
        var own = ObjectKeys.BACKUPS + access.image().clusterId() + "/";
        return access.store()
                .listAllFolders(ObjectKeys.BACKUPS, access.loop())
                .map(folders -> folders.stream().allMatch(folder -> folder.key().equals(own))
                        ? Adoption.NONE
                        : NOTHING_ADOPTED);
    }

    public Task<Boolean> contains(String key) {
        var owner = ObjectKeys.partitionOf(key);
        var id = ObjectKeys.idOf(key);
        if (owner.isEmpty() || id.isEmpty()) return Task.of(false);
        var read = owner.get().equals(partition) ? Task.of(adoption) : adoptionOf(owner.get());
        return read.map(found -> {
            partition = owner.get();
            adoption = found;
            hasFoundAny |= found.excludes(id.get());
            return found.excludes(id.get());
        });
    }

    /// The entries that are left over, or else all other entries.
    public Task<List<Listing.Entry>> select(List<Listing.Entry> entries, boolean areLeftOver) {
        var selected = new ArrayList<Listing.Entry>();
        return Task.forEach(
                        entries,
                        entry -> contains(entry.key())
                                .map(isLeftOver -> isLeftOver == areLeftOver && selected.add(entry)))
                .map(_ -> selected);
    }

    public boolean hasFoundAny() {
        return hasFoundAny;
    }
}
