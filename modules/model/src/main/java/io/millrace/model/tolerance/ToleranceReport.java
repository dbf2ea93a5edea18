package io.millrace.model.tolerance;

import io.millrace.model.tolerance.Risk.Reason;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Whether a cluster would survive the loss of any one node or rack, and if not, why.
///
/// @param nodes all nodes, sorted
/// @param racks all racks, sorted
/// @param risks at most one for each pair of reason and remedy, in the order of their reasons
public record ToleranceReport(List<Integer> nodes, List<String> racks, List<Risk> risks) {

    public ToleranceReport {
        nodes = List.copyOf(nodes);
        racks = List.copyOf(racks);
        risks = List.copyOf(risks);
    }

    /// Whether all partitions would take writes and keep their records, whichever node is lost.
    public boolean survivesAnyNode() {
        return criticalNodes().isEmpty();
    }

    /// The same for racks. Empty without racks, or if it depends on where the nodes without a rack are.
    public Optional<Boolean> survivesAnyRack() {
        if (racks.isEmpty()) return Optional.empty();
        if (criticalRacks().isEmpty()) return Optional.of(true);
        boolean isCertain = isUnwritable()
                || risks.stream()
                        .anyMatch(risk -> risk.reason() != Reason.UNKNOWN_RACK
                                && !risk.racks().isEmpty());
        return isCertain ? Optional.of(false) : Optional.empty();
    }

    /// The nodes whose loss is not survived: all of them, if partitions take no writes already.
    public List<Integer> criticalNodes() {
        return critical(nodes, Risk::nodes);
    }

    /// The racks whose loss is not known to be survived.
    public List<String> criticalRacks() {
        return critical(racks, Risk::racks);
    }

    /// The same report without the names of hidden topics.
    public ToleranceReport showing(Predicate<String> isVisible) {
        var shown = risks.stream()
                .map(risk ->
                        risk.withTopics(risk.topics().stream().filter(isVisible).toList()));
        return new ToleranceReport(nodes, racks, shown.toList());
    }

    private <T> List<T> critical(List<T> all, Function<Risk, List<T>> named) {
        if (isUnwritable()) return all;
        return risks.stream()
                .map(named)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    private boolean isUnwritable() {
        return risks.stream().anyMatch(risk -> risk.reason() == Reason.ALREADY_UNWRITABLE);
    }
}
