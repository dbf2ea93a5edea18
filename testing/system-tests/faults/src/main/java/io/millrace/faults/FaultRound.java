package io.millrace.faults;

import java.util.Set;

/// The times of one round: faults are injected and healed, and the cluster recovers.
///
/// @param fault              the name of the fault, as in `--only`
/// @param startNs            when the fault was injected
/// @param healedNs           when all faults were healed
/// @param recoveredNs        when the cluster had recovered
/// @param affectedPartitions the partitions whose leader was affected
record FaultRound(String fault, long startNs, long healedNs, long recoveredNs, Set<Integer> affectedPartitions) {

    FaultRound {
        if (healedNs < startNs || recoveredNs < healedNs)
            throw new IllegalArgumentException("the times of the round are out of order");
        affectedPartitions = Set.copyOf(affectedPartitions);
    }
}
