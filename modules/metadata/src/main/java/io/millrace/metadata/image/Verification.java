package io.millrace.metadata.image;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What the controller knows about the logs of a partition besides its ISR. Always [#NONE] below
/// [ClusterLevel#VERIFIED_REPLICAS].
///
/// @param unverified   the eligible leaders whose node has restarted, perhaps with an earlier state of its disk.
///                     They lead only after their logs were compared with other replicas
/// @param uncompared   the replicas that missed the last comparison, and have not been in sync since. They may
///                     have committed records that the leader lacks, so they stay here when they are moved away
/// @param uncleanEpoch the last leader epoch in which committed records were given up: by an unclean election, a
///                     recovery or the rewind of a link. -1 if there is none
public record Verification(List<Integer> unverified, List<Integer> uncompared, int uncleanEpoch) {

    public static final Verification NONE = new Verification(List.of(), List.of(), -1);

    public Verification {
        unverified = List.copyOf(unverified);
        uncompared = List.copyOf(uncompared);
    }

    /// With more unverified replicas.
    public Verification withUnverified(Collection<Integer> more) {
        var all = Stream.concat(unverified.stream(), more.stream()).distinct().sorted();
        return new Verification(all.toList(), uncompared, uncleanEpoch);
    }

    /// After a comparison that these replicas have missed.
    public Verification withUncompared(List<Integer> absent) {
        return new Verification(unverified, absent, uncleanEpoch);
    }

    /// Without the replicas that have joined the ISR, and the unverified replicas that have left the partition.
    Verification limitedTo(List<Integer> replicas, List<Integer> inSync, List<Integer> eligible) {
        if (equals(NONE)) return NONE;
        Predicate<Integer> isOutOfSync = id -> replicas.contains(id) && !inSync.contains(id);
        var limited = new Verification(
                unverified.stream().filter(isOutOfSync.and(eligible::contains)).toList(),
                uncompared.stream().filter(id -> !inSync.contains(id)).toList(),
                uncleanEpoch);
        return limited.equals(NONE) ? NONE : limited;
    }
}
