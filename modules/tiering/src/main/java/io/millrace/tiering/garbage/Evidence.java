package io.millrace.tiering.garbage;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;

/// All that a [Verdict] may know about the objects below the prefix of a partition.
///
/// @param named     the manifest, its pages and its objects. Absent only if the metadata names no manifest
/// @param isHeld    whether the store and the metadata are known to differ
/// @param inherited see [Notes#inherited]
public record Evidence(
        Owner owner,
        Reading<IdSet> named,
        RestoreNotes restore,
        boolean isHeld,
        Retirements retirements,
        Reading<IdSet> inherited) {

    /// What the metadata says about the partition.
    public enum Owner {
        EXISTS,
        /// Its topic has a tombstone.
        DELETED,
        UNKNOWN;

        public static Owner of(PartitionId partition, ClusterImage image) {
            if (image.partition(partition).isPresent()) return EXISTS;
            return image.wasDeleted(partition.topicId()) ? DELETED : UNKNOWN;
        }
    }

    /// Evidence by which nothing may go yet: a sweep has to add the retirements, and a discard what is inherited.
    public Evidence(Owner owner, Reading<IdSet> named, RestoreNotes restore, boolean isHeld) {
        this(owner, named, restore, isHeld, Retirements.UNREAD, new Reading.Unreadable<>("it was not read"));
    }

    public Evidence with(Retirements read) {
        return new Evidence(owner, named, restore, isHeld, read, inherited);
    }

    Evidence withInherited(Reading<IdSet> read) {
        return new Evidence(owner, named, restore, isHeld, retirements, read);
    }

    /// If two ids have the same nonce, an object that could be deleted stays.
    public boolean isNamed(ObjectId id) {
        return named.has(ids -> ids.contains(id.nonce()));
    }
}
