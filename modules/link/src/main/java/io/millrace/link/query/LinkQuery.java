package io.millrace.link.query;

import io.millrace.metadata.image.Export;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/// A question to a node of this cluster, or of a Millrace cluster that is the source of a link. Any question may
/// be answered with [LinkReport.Failed].
public sealed interface LinkQuery {

    /// How far the replicas of these topics on the node are, once its metadata has reached `index`. Answered with
    /// [LinkReport.Replicas].
    record OfReplicas(long index, List<Uuid> topics) implements LinkQuery {}

    /// Which groups wait at a node, and what it has found if it is responsible for the link.
    /// Answered with [LinkReport.Findings].
    record OfFindings(Uuid link) implements LinkQuery {}

    /// What Kafka's requests do not tell about a source. Answered with [LinkReport.Source].
    record OfSource(Uuid link) implements LinkQuery {}

    /// Changes exports, by topic id. Needs the right to alter the cluster. Answered with [LinkReport.Replicas],
    /// for the topics that are [Export.Fence#HOLDING] as requested.
    record SetExports(SortedMap<Uuid, Export> exports) implements LinkQuery {}
}
