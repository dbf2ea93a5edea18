package io.millrace.tiering.garbage;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import org.jspecify.annotations.Nullable;

/// The part of the [Evidence] that tells which objects a restore has left over.
///
/// @param isKept            whether [Notes#keptTopics] has the topic; absent if that note is
/// @param noted             see [Notes#adoptionOf]
/// @param hasEarlierCluster whether the backups of another cluster show that there was a restore
public record RestoreNotes(Reading<Boolean> isKept, Reading<Adoption> noted, boolean hasEarlierCluster) {

    /// Of a cluster that was not restored.
    public static final RestoreNotes NONE = new RestoreNotes(new Reading.Absent<>(), new Reading.Absent<>(), false);

    /// Reads the notes of one partition after the other, in the order of a listing. Belongs to one event loop.
    public static final class Reader {

        private final StoreAccess access;
        private @Nullable Reading<IdSet> keptTopics;
        private @Nullable PartitionId lastPartition;
        private RestoreNotes last = NONE;

        /// @param access need not have the metadata yet
        public Reader(StoreAccess access) {
            this.access = access;
        }

        /// The notes about the partition of a key, if it has any.
        public Task<RestoreNotes> read(String key) {
            return ObjectKeys.partitionOf(key).map(this::read).orElse(Task.of(NONE));
        }

        /// Fails only if the store does.
        public Task<RestoreNotes> read(PartitionId partition) {
            if (partition.equals(lastPartition)) return Task.of(last);
            var topics = keptTopics == null ? new Notes(access).keptTopics().read() : Task.of(keptTopics);
            return topics.then(kept -> read(partition, kept)).onSuccess(read -> {
                lastPartition = partition;
                last = read;
            });
        }

        private Task<RestoreNotes> read(PartitionId partition, Reading<IdSet> kept) {
            keptTopics = kept;
            var notes = new Notes(access);
            return switch (kept) {
                case Reading.Present<IdSet>(var topics) -> {
                    var isKept = new Reading.Present<>(topics.contains(IdSet.idOf(partition.topicId())));
                    yield notes.adoptionOf(partition).map(noted -> new RestoreNotes(isKept, noted, true));
                }
                case Reading.Absent<IdSet> _ ->
                    notes.hasOtherCluster().map(hasOther -> new RestoreNotes(NONE.isKept, NONE.noted, hasOther));
                case Reading.Unreadable<IdSet>(var problem) ->
                    Task.of(new RestoreNotes(new Reading.Unreadable<>(problem), NONE.noted, true));
            };
        }
    }

    /// What counts as adopted. If a note is lost that a restore must have written, nothing does.
    public Reading<Adoption> adoption() {
        var lost = new Reading.Present<>(Adoption.LOST);
        return switch (isKept) {
            case Reading.Present<Boolean>(var kept) -> kept && noted instanceof Reading.Absent ? lost : noted;
            case Reading.Absent<Boolean> _ -> hasEarlierCluster ? lost : noted;
            case Reading.Unreadable<Boolean>(var problem) -> new Reading.Unreadable<>(problem);
        };
    }

    /// See [Adoption#excludes].
    public boolean excludes(ObjectId id) {
        return adoption().has(adoption -> adoption.excludes(id));
    }

    /// Fails if a note is unreadable, so that the operator learns why objects stay.
    public Task<RestoreNotes> requireReadable() {
        return adoption().orElse(Adoption.NONE).map(_ -> this);
    }
}
