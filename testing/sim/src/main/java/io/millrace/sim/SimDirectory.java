package io.millrace.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A directory of a [SimDisk]: its entries as processes see them, and as they are persisted.
///
/// Invariant: `names` is `persisted` after the changes in `unsynced`, in order.
final class SimDirectory implements SimInode {

    /// Which unsynced changes survive a power failure.
    enum Survival {
        /// A prefix of the changes since the last sync, as in a journaling file system.
        PREFIX,

        /// Any subset, as POSIX allows.
        SUBSET
    }

    /// One change: creating a file has no `removed`, deleting one has no `added`, a rename has both.
    private record Change(
            @Nullable String removed,
            @Nullable String added,
            @Nullable SimInode inode) {

        void applyTo(NavigableMap<String, SimInode> names) {
            if (removed != null) names.remove(removed);
            if (added != null && inode != null) names.put(added, inode);
        }
    }

    private final NavigableMap<String, SimInode> names = new TreeMap<>();
    private final NavigableMap<String, SimInode> persisted = new TreeMap<>();
    private final List<Change> unsynced = new ArrayList<>();

    @Nullable
    SimInode get(String name) {
        return names.get(name);
    }

    /// The persisted entry of this name.
    @Nullable
    SimInode getPersisted(String name) {
        return persisted.get(name);
    }

    boolean isEmpty() {
        return names.isEmpty();
    }

    List<String> list() {
        return List.copyOf(names.navigableKeySet());
    }

    void put(String name, SimInode inode) {
        apply(new Change(null, name, inode));
    }

    void remove(String name) {
        apply(new Change(name, null, null));
    }

    /// Atomic: a power failure keeps all of it or nothing.
    void rename(String from, String to) {
        apply(new Change(from, to, names.get(from)));
    }

    private void apply(Change change) {
        change.applyTo(names);
        unsynced.add(change);
    }

    void sync() {
        unsynced.forEach(change -> change.applyTo(persisted));
        unsynced.clear();
    }

    /// Persists a prefix of the changes: a sync that a crash interrupts, or write-back by the file system.
    void syncPrefix(RandomGenerator random) {
        int count = random.nextInt(unsynced.size() + 1);
        unsynced.subList(0, count).forEach(change -> change.applyTo(persisted));
        unsynced.subList(0, count).clear();
    }

    /// Power failure: keeps only what was persisted, here and in all subdirectories.
    void onPowerFailure(RandomGenerator random, Survival survival) {
        int survivors = random.nextInt(unsynced.size() + 1);
        for (int i = 0; i < unsynced.size(); i++) {
            boolean survives = survival == Survival.PREFIX ? i < survivors : random.nextBoolean();
            if (survives) unsynced.get(i).applyTo(persisted);
        }
        unsynced.clear();
        names.clear();
        names.putAll(persisted);
        for (var inode : names.values()) {
            switch (inode) {
                case SimDirectory directory -> directory.onPowerFailure(random, survival);
                case SimFileContent content -> content.onPowerFailure(random);
            }
        }
    }

    /// The process was killed. The page cache may evict pages whose write had failed.
    void onKill(RandomGenerator random) {
        for (var inode : names.values()) {
            switch (inode) {
                case SimDirectory directory -> directory.onKill(random);
                case SimFileContent content -> {
                    if (content.hasFailedSync() && random.nextBoolean()) content.evictCleanPages();
                }
            }
        }
    }

    /// A persisted copy of everything here as processes see it, like the snapshot of a frozen file system.
    SimDirectory copy() {
        var copy = new SimDirectory();
        names.forEach((name, inode) -> copy.put(
                name,
                switch (inode) {
                    case SimDirectory directory -> directory.copy();
                    case SimFileContent content -> content.copy();
                }));
        copy.sync();
        return copy;
    }

    /// The size of all files here and in subdirectories.
    long usedBytes() {
        long bytes = 0;
        for (var inode : names.values()) {
            bytes += switch (inode) {
                case SimDirectory directory -> directory.usedBytes();
                case SimFileContent content -> content.sizeBytes();
            };
        }
        return bytes;
    }
}
