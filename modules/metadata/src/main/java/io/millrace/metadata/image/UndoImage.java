package io.millrace.metadata.image;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The part of the metadata with which deletions are undone.
///
/// @param deletions the oldest first. That of a topic is recorded beforehand, so the topic may still exist
public record UndoImage(List<TopicLock> locks, List<Deletion> deletions) {

    static final UndoImage NONE = new UndoImage(List.of(), List.of());

    /// Beyond this, the oldest deletion is forgotten. Its topic is still found in the backups.
    private static final int MAX_DELETIONS = 1_000;

    public boolean isLocked(Uuid topic) {
        return !locks.isEmpty() && locks.stream().anyMatch(lock -> lock.topic().equals(topic));
    }

    /// See [TopicLock#isFinal].
    public boolean hasFinalLock(Uuid topic) {
        return locks.stream().anyMatch(lock -> lock.isFinal() && lock.topic().equals(topic));
    }

    /// The last deletion of a topic of this name that is gone.
    public static Optional<Deletion> lastDeletion(ClusterImage image, String name) {
        return lastDeletion(image, deletion -> deletion.name().equals(name));
    }

    /// The recent deletion of a topic of this name in which running groups may still have positions.
    public static Optional<Deletion> lastDeletionWithReaders(ClusterImage image, String name) {
        // commits ask this, so the usual case takes no search
        var all = image.remoteLogs().undo().deletions();
        if (all.isEmpty() || !all.getLast().isRecent(image)) return Optional.empty();
        return lastDeletion(image, name)
                .filter(deletion ->
                        deletion.isRecent(image) && !deletion.saved().readers().isEmpty());
    }

    /// The same for a topic whose offsets have begun anew, and whose leader epochs follow those of the deleted
    /// topic.
    public static Optional<Deletion> predecessorWithReaders(ClusterImage image, Topic topic) {
        boolean isNew = !ReservedTopics.isRestored(topic.id())
                && image.links().mirror(topic.id()) == null
                && image.view(topic.id()).isEmpty();
        return isNew ? lastDeletionWithReaders(image, topic.name()) : Optional.empty();
    }

    /// Empty while the topic exists.
    public static Optional<Deletion> lastDeletion(ClusterImage image, Uuid topic) {
        return lastDeletion(image, deletion -> deletion.topic().equals(topic));
    }

    private static Optional<Deletion> lastDeletion(ClusterImage image, Predicate<Deletion> isWanted) {
        return image.remoteLogs().undo().deletions().reversed().stream()
                .filter(isWanted)
                .filter(deletion -> deletion.kind() == Deletion.Kind.TOPIC
                        && image.topic(deletion.topic()).isEmpty())
                .findFirst();
    }

    UndoImage with(TopicLock lock) {
        return new UndoImage(Stream.concat(locks.stream(), Stream.of(lock)).toList(), deletions);
    }

    UndoImage with(Deletion deletion) {
        var kept = deletions.stream().skip(deletions.size() < MAX_DELETIONS ? 0 : 1);
        return new UndoImage(locks, Stream.concat(kept, Stream.of(deletion)).toList());
    }

    UndoImage withoutLocks(Predicate<TopicLock> hasEnded) {
        return locks.isEmpty()
                ? this
                : new UndoImage(locks.stream().filter(hasEnded.negate()).toList(), deletions);
    }
}
