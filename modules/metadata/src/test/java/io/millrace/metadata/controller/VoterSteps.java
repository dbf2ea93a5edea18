package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.metadata.controller.VoterSelection.Observations;
import io.millrace.metadata.controller.VoterSelection.Releases;
import io.millrace.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Follows [VoterSelection] until the voters stay the same.
final class VoterSteps {

    static final Observations ALL_WELL = new Observations(Set.of(), Set.of(), Releases.ALL_UPGRADED);

    private VoterSteps() {}

    /// All sets of voters from `start` on. A leader that loses its vote hands over to another voter.
    static List<List<Integer>> from(ClusterImage image, List<Integer> start, int firstLeader) {
        var steps = new ArrayList<>(List.of(start));
        int leader = firstLeader;
        while (true) {
            var next = VoterSelection.select(image, steps.getLast(), leader, ALL_WELL);
            if (next.equals(steps.getLast())) return steps;
            assertFalse(steps.contains(next), () -> "the votes move in a circle: " + steps);
            if (!next.contains(leader))
                leader = next.stream()
                        .filter(id -> VoterSelection.isCandidate(image, id)
                                && image.node(id).isPresent())
                        .findFirst()
                        .orElseThrow();
            steps.add(next);
        }
    }
}
