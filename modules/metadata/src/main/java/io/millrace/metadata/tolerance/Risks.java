package io.millrace.metadata.tolerance;

import io.millrace.model.tolerance.Risk;
import io.millrace.model.tolerance.Risk.Reason;
import io.millrace.model.tolerance.Risk.Remedy;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Merges findings with the same reason and remedy, so that a report does not grow with the number of partitions.
final class Risks {

    private final Map<Reason, Map<Remedy, Builder>> builders = new EnumMap<>(Reason.class);

    Builder of(Reason reason, Remedy remedy) {
        return builders.computeIfAbsent(reason, _ -> new EnumMap<>(Remedy.class))
                .computeIfAbsent(remedy, _ -> new Builder());
    }

    List<Risk> toList() {
        var risks = new ArrayList<Risk>();
        builders.forEach(
                (reason, byRemedy) -> byRemedy.forEach((remedy, builder) -> risks.add(builder.build(reason, remedy))));
        return risks;
    }

    /// The findings of one [Risk].
    static final class Builder {

        private final Set<Integer> nodes = new TreeSet<>();
        private final Set<String> racks = new TreeSet<>();
        private final PartitionGroup all = new PartitionGroup();
        private @Nullable PartitionGroup lastAdded;

        /// A group counts once, however many losses affect it. Its findings arrive one after the other.
        Builder add(PartitionGroup partitions) {
            if (!partitions.equals(lastAdded)) all.addAll(partitions);
            lastAdded = partitions;
            return this;
        }

        void addNode(int node) {
            nodes.add(node);
        }

        void addRack(String rack) {
            racks.add(rack);
        }

        private Risk build(Reason reason, Remedy remedy) {
            return new Risk(reason, remedy, List.copyOf(nodes), List.copyOf(racks), all.count(), all.examples());
        }
    }
}
