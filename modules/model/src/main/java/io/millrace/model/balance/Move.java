package io.millrace.model.balance;

import io.millrace.model.PartitionId;
import java.util.List;

/// A change of the replicas of one partition.
///
/// @param from        the replicas before, the preferred leader first
/// @param to          the replicas afterwards: at least as many, or one less if a node is being emptied
/// @param explanation the reason with its values, as a clause: "it has 1 of 3 copies"
/// @param sizeBytes   the size of one copy
public record Move(
        PartitionId partition,
        String topic,
        List<Integer> from,
        List<Integer> to,
        MoveReason reason,
        String explanation,
        long sizeBytes) {

    public Move {
        from = List.copyOf(from);
        to = List.copyOf(to);
        int fewest = reason == MoveReason.EMPTIED_NODE ? Math.max(1, from.size() - 1) : from.size();
        if (to.size() < fewest)
            throw new IllegalArgumentException("%s would lose copies: %s -> %s".formatted(partition, from, to));
    }

    /// The nodes that get a new copy.
    public List<Integer> added() {
        return to.stream().filter(id -> !from.contains(id)).toList();
    }

    /// How many bytes are copied between nodes.
    public long copiedBytes() {
        return sizeBytes * added().size();
    }
}
