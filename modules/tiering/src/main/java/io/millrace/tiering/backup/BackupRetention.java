package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Task;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Reading;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Decides which backups of this cluster stay: the newest five, evenly spaced points within
/// [TieringConfig#history], the first backup of each partition within it, and the last backup before each deletion
/// of a topic. Belongs to one event loop.
final class BackupRetention {

    static final int GENERATIONS = 5;

    /// The history has so many points, and so has its last day.
    private static final int POINTS = 288;

    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final StoredBackups stored;
    private final Holds holds;
    private final TieringConfig config;

    /// The last backup that this node has written, with the partition counts of its topics.
    private @Nullable BackupKey lastKey;

    private Map<Uuid, Integer> lastTopics = Map.of();
    private boolean isLastPinned;

    /// See [Notes#pinnedBackups].
    private IdSet pins = IdSet.EMPTY;

    /// The time of the first backup during a hold. Later backups still replace each other.
    private long heldSinceMs = Long.MAX_VALUE;

    BackupRetention(StoredBackups stored, Holds holds, TieringConfig config) {
        this.stored = stored;
        this.holds = holds;
        this.config = config;
    }

    /// Keeps the last backup for the whole history.
    void pinLast() {
        isLastPinned = true;
    }

    /// Called after each backup.
    ///
    /// @param image of that backup
    /// @return the backups to delete
    Task<List<BackupKey>> obsolete(List<BackupKey> existing, BackupKey written, ClusterImage image) {
        var older = existing.stream()
                .filter(key -> key.clusterId().equals(written.clusterId()) && key.compareTo(written) < 0)
                .sorted()
                .toList();
        heldSinceMs = holds.allowsDeletion() ? Long.MAX_VALUE : Math.min(heldSinceMs, written.clockMs());
        return updatePins(older, image).map(_ -> {
            var topics = image.topics().stream()
                    .collect(Collectors.toMap(
                            Topic::id, topic -> topic.partitions().size()));
            isLastPinned = !config.history().isZero() && !lastTopics.entrySet().containsAll(topics.entrySet());
            lastKey = written;
            lastTopics = topics;
            var ofDeletions = new IdSet(image.remoteLogs().undo().deletions().stream()
                    .mapToLong(deletion -> deletion.saved().backupWallMs()));
            return IntStream.range(0, older.size() - GENERATIONS + 1)
                    .filter(index -> !isKept(older, index, written.clockMs(), ofDeletions))
                    .mapToObj(older::get)
                    .toList();
        });
    }

    /// A backup of another process may be the last backup of some topic too.
    private Task<?> updatePins(List<BackupKey> older, ClusterImage image) {
        if (older.isEmpty()
                || (!isLastPinned
                        && older.getLast().equals(lastKey)
                        && lastTopics.keySet().stream()
                                .allMatch(id -> image.topic(id).isPresent()))) return Task.done();
        var note = stored.notes(image.clusterId()).pinnedBackups();
        return note.read().then(read -> {
            var wanted = older.stream().map(BackupKey::wallMs).collect(Collectors.toCollection(TreeSet::new));
            // if the note is corrupt, any backup may have been in it
            if (!(read instanceof Reading.Unreadable)) wanted.removeIf(time -> !read.has(ids -> ids.contains(time)));
            wanted.add(older.getLast().wallMs());
            if (lastKey != null) wanted.add(lastKey.wallMs());
            pins = new IdSet(wanted.stream().mapToLong(Long::longValue));
            return note.write(pins);
        });
    }

    private boolean isKept(List<BackupKey> backups, int index, long nowMs, IdSet ofDeletions) {
        var key = backups.get(index);
        long ageMs = nowMs - key.clockMs();
        long historyMs = config.history().toMillis();
        if (!holds.allowsDeletion() && key.clockMs() <= heldSinceMs) return true;
        if (pins.contains(key.wallMs()) || ofDeletions.contains(key.wallMs()))
            return ageMs < historyMs + config.deleteDelay().toMillis();
        long stepMs = Math.max(1, (ageMs < DAY_MS ? Math.min(DAY_MS, historyMs) : historyMs) / POINTS);
        return ageMs < historyMs && (index == 0 || backups.get(index - 1).clockMs() / stepMs < key.clockMs() / stepMs);
    }
}
