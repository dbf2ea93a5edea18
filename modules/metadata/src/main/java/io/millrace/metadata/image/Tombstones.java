package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Collection;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/// The ids of the topics that were deleted last. They tell a node that was down during a deletion which data to
/// delete. Immutable.
final class Tombstones {

    /// Beyond this, the oldest tombstone is forgotten.
    static final int MAX_SIZE = 10_000;

    static final Tombstones NONE = new Tombstones(PersistentTreeMap.empty(), PersistentTreeMap.empty(), 0);

    /// Invariant: the sequence numbers have no gaps, and end at [#nextSequence].
    private final PersistentTreeMap<Long, Uuid> bySequence;

    private final PersistentTreeMap<Uuid, Integer> counts;
    private final long nextSequence;

    private Tombstones(
            PersistentTreeMap<Long, Uuid> bySequence, PersistentTreeMap<Uuid, Integer> counts, long nextSequence) {
        this.bySequence = bySequence;
        this.counts = counts;
        this.nextSequence = nextSequence;
    }

    Tombstones with(Uuid id) {
        var kept = bySequence.size() < MAX_SIZE ? this : withoutOldest();
        return new Tombstones(
                kept.bySequence.with(nextSequence, id), kept.counts.with(id, kept.count(id) + 1), nextSequence + 1);
    }

    private Tombstones withoutOldest() {
        long oldest = nextSequence - bySequence.size();
        var id = Objects.requireNonNull(bySequence.get(oldest));
        int left = count(id) - 1;
        return new Tombstones(
                bySequence.without(oldest), left == 0 ? counts.without(id) : counts.with(id, left), nextSequence);
    }

    /// How many tombstones a topic has; see [ClusterImage#wasDeletedBySource].
    int count(Uuid id) {
        return counts.getOrDefault(id, 0);
    }

    /// The oldest first.
    Collection<Uuid> all() {
        return bySequence.values();
    }
}
