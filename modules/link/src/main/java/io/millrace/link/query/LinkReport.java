package io.millrace.link.query;

import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.Trouble;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The answer to a [LinkQuery].
public sealed interface LinkReport {

    record Failed(String reason) implements LinkReport {}

    /// Replicas that are not open, or whose nodes do not answer, are missing.
    record Replicas(List<ReplicaReport> all) implements LinkReport {

        /// The report of each partition's leader.
        public Map<PartitionId, ReplicaReport> leaders() {
            var leaders = new HashMap<PartitionId, ReplicaReport>();
            for (var replica : all)
                if (replica.role() != ReplicaReport.Role.FOLLOWER) leaders.put(replica.partition(), replica);
            return leaders;
        }
    }

    /// See [io.millrace.model.link.LinkStatus].
    ///
    /// @param lag what no mirror counts: the lag of a bridge, or none if the topics of the source have been
    ///            listed. Null if it is unknown
    record Findings(
            String progress,
            List<Trouble> troubles,
            @Nullable Lag lag) implements LinkReport {

        /// With further troubles.
        public Findings with(List<Trouble> more) {
            return new Findings(
                    progress,
                    Stream.concat(troubles.stream(), more.stream()).distinct().toList(),
                    lag);
        }

        public static Findings of(Trouble trouble) {
            return new Findings("", List.of(trouble), null);
        }
    }

    /// @param mirrors by topic id
    /// @param exports to the link that asks, by topic id
    /// @param views   by name, each with its creator if that is known
    /// @param links   of the source itself, by id
    /// @param delaying the topics for which delayed records may wait, also if `delivery.delay` is off by now
    record Source(
            SortedMap<Uuid, SourceMirror> mirrors,
            SortedMap<Uuid, Export> exports,
            SortedMap<String, Optional<Client>> views,
            SortedMap<Uuid, LinkSpec> links,
            List<Uuid> delaying,
            Rights rights)
            implements LinkReport {

        public static final Source EMPTY = new Source(
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                List.of(),
                new Rights(new TreeMap<>(), List.of()));
    }

    /// A topic of the source that is or was a mirror itself.
    ///
    /// @param forks by partition number; empty until all its partitions are detached
    record SourceMirror(Mirror mirror, List<Fork> forks) {}

    /// @param deadLetters by the id of the dead-letter topic
    /// @param copiedAcls  that running links of the source maintain. If they were copied on, two clusters
    ///                    could keep a revoked ACL alive for each other
    record Rights(SortedMap<Uuid, DeadLetterSources> deadLetters, List<Acl> copiedAcls) {}
}
