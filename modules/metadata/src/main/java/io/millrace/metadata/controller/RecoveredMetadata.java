package io.millrace.metadata.controller;

import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Computes the metadata with which a new quorum begins, after a majority of the voters was lost.
///
/// The lost quorum may have decided more than any survivor knows, and may decide more if its voters come back
/// without reaching a survivor. Invariant: the new quorum uses no producer id, node id or epoch that the lost one
/// has used. So each of them skips a gap.
public final class RecoveredMetadata {

    /// A million blocks.
    static final long PRODUCER_ID_GAP = 1_000_000_000;

    /// Small, because people type node ids.
    static final int NODE_ID_GAP = 100;

    private RecoveredMetadata() {}

    /// All nodes are fenced in it, since the survivors register again.
    ///
    /// @param last      the newest metadata that has survived
    /// @param voter     the only voter of the new quorum
    /// @param survivors the nodes that are running
    /// @param gaps      one for the quorum of `last`, and one for each later quorum that may have begun
    public static ClusterImage of(ClusterImage last, int voter, Collection<Integer> survivors, int gaps) {
        var records = new ArrayList<MetadataRecord>();
        long highestNodeId = Math.max(last.properties().nextNodeId() - 1, Collections.max(survivors));
        records.add(new NodeIdAllocated(Math.toIntExact(highestNodeId + (long) gaps * NODE_ID_GAP)));
        records.add(new ProducerIdsAllocated(voter, last.properties().nextProducerId() + gaps * PRODUCER_ID_GAP));
        records.add(new VotersChanged(List.of(voter)));
        for (var node : last.nodes()) records.add(new NodeRegistered(node.withState(NodeState.FENCED)));
        int epochGap = Math.multiplyExact(gaps, EpochGaps.RESTORE);
        records.addAll(new LeaderAndIsrRules(last)
                .applyToAll((_, state) -> recover(state, survivors, epochGap).asUnclean(last.level())));
        for (var topic : FollowedTopics.byName(last)) SplitRules.unseal(topic, records);
        records.addAll(AdoptedTopics.begin(last));
        return Forks.addTo(last.after(records, last.index()), last, Fork.Cause.RECOVERY, Objects.hash(voter, gaps));
    }

    /// The partition continues with the records of its complete survivors. Other nodes may have got more records
    /// since, which they must be able to truncate, so they are not eligible. If no survivor is complete, the
    /// partition waits for a complete replica, or for an unclean election.
    private static PartitionState recover(PartitionState state, Collection<Integer> survivors, int epochGap) {
        var complete = state.replicas().stream()
                .filter(LeaderAndIsrRules.completeReplicas(state)::contains)
                .toList();
        var surviving = complete.stream().filter(survivors::contains).toList();
        return new PartitionState(
                state.replicas(),
                List.of(),
                surviving.isEmpty() ? complete : surviving,
                PartitionState.NO_LEADER,
                Math.addExact(state.leaderEpoch(), epochGap),
                Math.addExact(state.partitionEpoch(), epochGap),
                state.move());
    }
}
