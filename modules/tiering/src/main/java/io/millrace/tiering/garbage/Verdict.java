package io.millrace.tiering.garbage;

import io.millrace.tiering.access.ObjectKeys;

/// Whether an object of a partition may be deleted. A pure function of its key, its writer, the [Evidence] and
/// time.
///
/// Invariant: only positive evidence leads to [Delete]. Evidence that is unreadable counts for the object.
public sealed interface Verdict {

    record Keep(Reason reason) implements Verdict {}

    /// Only backups may need the object.
    ///
    /// @param untilMs on the clock of the store
    record Wait(long untilMs) implements Verdict {}

    record Delete() implements Verdict {}

    /// Why an object stays.
    enum Reason {
        /// No node writes such a key.
        STRAY,
        /// A note or the manifest cannot be read.
        UNREADABLE,
        /// An earlier cluster has written it, and the restore has not adopted it.
        UNADOPTED,
        /// Its topic may have been created after the backup that this cluster was restored from.
        UNKNOWN_TOPIC,
        /// The manifest names it or may come to name it, or a backup of this cluster.
        NEEDED,
        /// Another history of this cluster has written it.
        OTHER_HISTORY,
        /// It may be the last copy of its records.
        HELD,
        /// It is not adopted, but the backups of this cluster name it.
        INHERITED
    }

    /// Who has written an object.
    enum Writer {
        /// The leader, in a change that may still be committed.
        RUNNING_CHANGE,
        /// The leader, in a change that is over.
        ENDED_CHANGE,
        EARLIER_LEADER,
        /// A leader that the metadata has forgotten.
        OTHER_HISTORY
    }

    /// What the cluster does by itself.
    static Verdict ofSweep(String key, Writer writer, Evidence evidence, long nowMs) {
        var partition = ObjectKeys.partitionOf(key).orElse(null);
        var id = ObjectKeys.idOf(key).orElse(null);
        if (partition == null || id == null) return new Keep(Reason.STRAY);
        if (evidence.restore().adoption() instanceof Reading.Unreadable) return new Keep(Reason.UNREADABLE);
        if (evidence.restore().excludes(id)) return new Keep(Reason.UNADOPTED);
        if (evidence.owner() == Evidence.Owner.UNKNOWN) return new Keep(Reason.UNKNOWN_TOPIC);
        if (evidence.named() instanceof Reading.Unreadable) return new Keep(Reason.UNREADABLE);
        if (evidence.isNamed(id) || writer == Writer.RUNNING_CHANGE) return new Keep(Reason.NEEDED);
        if (writer == Writer.OTHER_HISTORY) return new Keep(Reason.OTHER_HISTORY);
        if (evidence.isHeld()) return new Keep(Reason.HELD);
        boolean goesWithTopic = evidence.owner() == Evidence.Owner.DELETED;
        return evidence.retirements().verdict(goesWithTopic ? IdSet.idOf(partition.topicId()) : id.nonce(), nowMs);
    }

    /// What `millrace storage discard` does. It overrules a sweep only where the object is not this cluster's.
    static Verdict ofDiscard(String key, Writer writer, Evidence evidence) {
        if (!(ofSweep(key, writer, evidence, 0) instanceof Keep keep)) return new Keep(Reason.NEEDED);
        return switch (keep.reason()) {
            case STRAY, UNREADABLE, NEEDED, HELD, INHERITED -> keep;
            case UNADOPTED, UNKNOWN_TOPIC, OTHER_HISTORY -> {
                var id = ObjectKeys.idOf(key).orElseThrow();
                if (evidence.isNamed(id) || writer == Writer.RUNNING_CHANGE || writer == Writer.ENDED_CHANGE)
                    yield new Keep(Reason.NEEDED);
                if (evidence.named() instanceof Reading.Unreadable
                        || evidence.inherited() instanceof Reading.Unreadable) yield new Keep(Reason.UNREADABLE);
                yield evidence.inherited().has(ids -> ids.contains(id.nonce()))
                        ? new Keep(Reason.INHERITED)
                        : new Delete();
            }
        };
    }
}
