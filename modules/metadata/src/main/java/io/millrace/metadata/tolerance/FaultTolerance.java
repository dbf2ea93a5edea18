package io.millrace.metadata.tolerance;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Node;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Finds the nodes and racks whose loss would stop writes or lose records.
public final class FaultTolerance {

    private final ClusterImage image;
    private final List<Integer> voters;

    private FaultTolerance(ClusterImage image, List<Integer> voters) {
        this.image = image;
        this.voters = voters;
    }

    /// Assumes that the quorum has the voters that the image names.
    public static FaultTolerance of(ClusterImage image) {
        return of(image, image.properties().voters());
    }

    /// @param voters the voters that the quorum has now
    public static FaultTolerance of(ClusterImage image, List<Integer> voters) {
        return new FaultTolerance(image, voters);
    }

    /// Whether every partition would take writes with `acks=all`, and have all its records, without this node.
    public boolean survivesNode(int id) {
        return survives(node -> node.id() == id);
    }

    /// The same without all nodes of a rack.
    public boolean survivesRack(String rack) {
        return survives(node -> node.rack().equals(rack));
    }

    private boolean survives(Predicate<Node> isLost) {
        IntPredicate stays = id ->
                image.node(id).filter(Node::isServing).filter(isLost.negate()).isPresent();
        if (voters.stream().filter(stays::test).count() <= voters.size() / 2) return false;
        for (var topic : image.topics())
            for (var state : topic.partitions())
                if (state.inSync().stream().filter(stays::test).count()
                        < MinInSyncReplicas.of(image, topic.name(), state)) return false;
        return true;
    }
}
