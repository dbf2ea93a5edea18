package io.millrace.metadata.health;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/// Finds the few nodes without which nobody would complain: a greedy vertex cover of the [Complaint]s. If no
/// minority explains all complaints, the whole cluster is in trouble, and no demotion would help.
public final class Outliers {

    private Outliers() {}

    /// The evidence against each outlier, by node id.
    static SortedMap<Integer, String> find(
            ClusterImage image, int controller, List<Complaint> complaints, ErraticLinks erratic) {
        var outliers = new TreeMap<Integer, String>();
        var unexplained = new ArrayList<>(complaints);
        while (!unexplained.isEmpty()) {
            var next = suspects(image, unexplained).stream()
                    .sorted(byLikelihood(controller, erratic).reversed())
                    .map(Suspect::id)
                    .filter(id -> isMinority(image, node -> node.id() == id || outliers.containsKey(node.id())))
                    .findFirst();
            if (next.isEmpty()) return new TreeMap<>();
            int outlier = next.get();
            outliers.put(outlier, Complaint.evidence(outlier, unexplained));
            unexplained.removeIf(complaint -> complaint.involves(outlier));
        }
        return outliers;
    }

    /// Whether the selected nodes are fewer than half of the brokers, and fewer than half of the voters.
    public static boolean isMinority(ClusterImage image, Predicate<Node> isSelected) {
        var voters = image.properties().voters().stream()
                .flatMap(id -> image.node(id).stream())
                .toList();
        return isMinority(image.brokers(), isSelected) && isMinority(voters, isSelected);
    }

    private static boolean isMinority(Collection<Node> nodes, Predicate<Node> isSelected) {
        return nodes.isEmpty() || 2 * nodes.stream().filter(isSelected).count() < nodes.size();
    }

    /// @param peers    the nodes at the other end of its complaints, in either direction
    /// @param accusers the nodes that complain about it
    private record Suspect(Node node, Set<Integer> peers, Set<Integer> accusers) {
        int id() {
            return node.id();
        }
    }

    private static Collection<Suspect> suspects(ClusterImage image, List<Complaint> complaints) {
        var suspects = new TreeMap<Integer, Suspect>();
        Function<Integer, Suspect> create =
                id -> new Suspect(image.node(id).orElseThrow(), new TreeSet<>(), new TreeSet<>());
        for (var complaint : complaints) {
            suspects.computeIfAbsent(complaint.witness(), create).peers().add(complaint.subject());
            var subject = suspects.computeIfAbsent(complaint.subject(), create);
            subject.peers().add(complaint.witness());
            subject.accusers().add(complaint.witness());
        }
        return suspects.values();
    }

    /// Either end of a broken link will do. Then the choice is the demotion that changes the least.
    private static Comparator<Suspect> byLikelihood(int controller, ErraticLinks erratic) {
        return Comparator.comparing((Suspect suspect) -> suspect.accusers().contains(suspect.id()))
                .thenComparingInt(suspect -> suspect.peers().size())
                .thenComparing(suspect -> erratic.pointTo(suspect.id()))
                .thenComparing(suspect -> suspect.node().isDemoted())
                .thenComparing(suspect -> !suspect.node().roles().isBroker())
                .thenComparingInt(suspect -> suspect.accusers().size())
                .thenComparing(suspect -> suspect.id() != controller)
                .thenComparingInt(Suspect::id);
    }
}
