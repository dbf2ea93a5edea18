package io.millrace.logdir;

import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The offsets and summaries of logs as they were when they last went dormant. Changes are appended to a
/// [JournalFile], so a write costs nothing for the other logs. Guarded by the lock of [OffsetCheckpoints], except
/// [#write].
///
/// A line has a topic, a partition and a [DormantEntry]. A line without an entry removes the partition.
final class DormantCheckpoint {

    /// The file is written anew when it has this many outdated lines, and more outdated lines than current lines.
    private static final int MIN_OUTDATED_LINES = 1_000;

    private final JournalFile file;

    /// The entries on the disk, without the entries that are being removed. [#write] reads them without the lock.
    private final Map<PartitionName, DormantEntry> entries = new ConcurrentHashMap<>();

    /// The new entries since the last [#takeChanges]; empty for removed entries.
    private Map<PartitionName, Optional<DormantEntry>> changes = new LinkedHashMap<>();

    private Map<PartitionName, Optional<DormantEntry>> changesInWrite = Map.of();
    private boolean needsRepair;

    DormantCheckpoint(Disk disk, Path path) throws IOException {
        this.file = new JournalFile(disk, path);
        for (var line : file.read()) {
            var fields = line.split(" ", 3);
            var name = new PartitionName(fields[0].intern(), Integer.parseInt(fields[1]));
            if (fields.length == 2) entries.remove(name);
            else entries.put(name, DormantEntry.parse(fields[2]));
        }
        this.needsRepair = file.needsRepair();
    }

    boolean needsRepair() {
        return needsRepair;
    }

    boolean wasCorrupt() {
        return file.wasCorrupt();
    }

    /// The entry on the disk, or null.
    @Nullable
    DormantEntry find(PartitionName name) {
        return entries.get(name);
    }

    /// One offset of the entry on the disk, or [DormantEntry#ABSENT].
    long offset(PartitionName name, int column) {
        var entry = entries.get(name);
        return entry == null ? DormantEntry.ABSENT : entry.offset(column);
    }

    /// Whether the partition may be in the file, now or after the next write.
    boolean mayBeInFile(PartitionName name) {
        return entries.containsKey(name) || changes.containsKey(name) || changesInWrite.containsKey(name);
    }

    /// Takes effect when it is written.
    void put(PartitionName name, DormantEntry entry) {
        changes.put(name, Optional.of(entry));
    }

    /// Returns whether the file has to be written.
    boolean remove(PartitionName name) {
        if (!mayBeInFile(name)) return false;
        entries.remove(name);
        changes.put(name, Optional.empty());
        return true;
    }

    /// Begins a write if there are changes. The caller must then call [#write], and [#onWritten] or [#onWriteFailed].
    boolean takeChanges() {
        if (changes.isEmpty() && !needsRepair) return false;
        changesInWrite = changes;
        changes = new LinkedHashMap<>();
        return true;
    }

    /// Call it without the lock, and not twice at the same time.
    void write() throws IOException {
        int outdated = file.lineCount() - entries.size();
        boolean isAppended = file.canAppend() && outdated < Math.max(MIN_OUTDATED_LINES, entries.size());
        var lines = new ArrayList<String>();
        if (!isAppended) new TreeMap<>(entries).forEach((name, entry) -> lines.add(line(name, entry)));
        changesInWrite.forEach((name, entry) -> lines.add(line(name, entry.orElse(null))));
        if (isAppended) file.append(lines);
        else file.replace(lines);
    }

    private static String line(PartitionName name, @Nullable DormantEntry entry) {
        return name.topic() + " " + name.partition() + (entry == null ? "" : " " + entry.format());
    }

    /// Returns the partitions whose new entries have taken effect.
    List<PartitionName> onWritten() {
        var names = new ArrayList<PartitionName>();
        changesInWrite.forEach((name, entry) -> {
            if (entry.isEmpty() || changes.containsKey(name)) return;
            entries.put(name, entry.get());
            names.add(name);
        });
        changesInWrite = Map.of();
        needsRepair = false;
        return names;
    }

    /// Whether the file has entries that would be wrong after a restart.
    boolean hasRemovals() {
        return changes.containsValue(Optional.<DormantEntry>empty());
    }

    /// The next write includes the changes.
    void onWriteFailed() {
        changesInWrite.forEach(changes::putIfAbsent);
        changesInWrite = Map.of();
    }
}
