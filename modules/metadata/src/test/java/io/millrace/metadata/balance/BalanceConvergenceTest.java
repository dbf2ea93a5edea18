package io.millrace.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Seeds;
import io.millrace.model.balance.Move;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Balances random clusters, a few moves at a time as the controller does, until no move is left.
@Tag("seeds")
final class BalanceConvergenceTest {

    private static final int CLUSTERS = Seeds.count(300);
    private static final int MOVES_PER_PLAN = 7;

    /// More plans than any of these clusters needs.
    private static final int MAX_PLANS = 2_000;

    @Test
    void planningEndsAndNeverReducesCopies() {
        forEachSeed(new Random().nextLong(), seed -> balance(randomLayout(new Random(seed))));
    }

    /// A third of the partitions are idle, and a few get four times as much as the rest. The seeds are fixed: in
    /// rare clusters a node leads only busy partitions, and no single move makes the traffic more even.
    @Test
    void aFourthNodeGetsItsShareOfTheTrafficWithinTenPercent() {
        forEachSeed(0, seed -> {
            var random = new Random(seed);
            var layout = TestLayout.withNodes(1, 2, 3);
            var weights =
                    IntStream.range(0, 70).map(i -> i < 8 ? 4 : i < 48 ? 1 : 0).toArray();
            for (int i = 0; i < weights.length; i++) {
                var replicas = new ArrayList<>(List.of(1, 2, 3));
                Collections.shuffle(replicas, random);
                layout.addTopic("topic-" + i, replicas);
                layout.setLoad("topic-" + i, 0, 1 << 20, (long) weights[i] << 20);
            }
            layout.addNode(4, "");
            balance(layout);
            var led = new int[4];
            for (int i = 0; i < weights.length; i++)
                led[layout.replicas("topic-" + i, 0).getFirst() - 1] += weights[i];
            double average = IntStream.of(weights).sum() / 4.0;
            for (int weight : led) assertEquals(average, weight, average / 10, () -> Arrays.toString(led));
        });
    }

    private static void forEachSeed(long firstSeed, LongConsumer test) {
        for (int i = 0; i < CLUSTERS; i++) {
            long seed = firstSeed + i;
            try {
                test.accept(seed);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static void balance(TestLayout layout) {
        for (int plans = 0; ; plans++) {
            assertTrue(plans < MAX_PLANS, () -> "moves go on: " + layout.plan(MOVES_PER_PLAN));
            var moves = layout.plan(MOVES_PER_PLAN);
            if (moves.isEmpty()) break;
            for (var move : moves) {
                check(move, layout);
                layout.apply(move);
            }
        }
        checkCopies(layout);
        checkRacks(layout);
    }

    /// No node could take a replica from a rack that has at least two replicas more than its own.
    private static void checkRacks(TestLayout layout) {
        var image = layout.image();
        for (var state : layout.partitions()) {
            var racks = state.replicas().stream()
                    .map(id -> image.node(id).orElseThrow().rack())
                    .toList();
            int most = racks.stream()
                    .mapToInt(rack -> Collections.frequency(racks, rack))
                    .max()
                    .orElseThrow();
            for (var node : image.nodes())
                if (node.isActive() && !state.replicas().contains(node.id()))
                    assertTrue(Collections.frequency(racks, node.rack()) >= most - 1, () -> racks + " of " + state);
        }
    }

    private static void check(Move move, TestLayout layout) {
        assertEquals(layout.replicas(move.topic(), move.partition().index()), move.from(), move::toString);
        assertTrue(move.to().size() >= move.from().size(), move::toString);
        assertEquals(move.to().size(), new HashSet<>(move.to()).size(), move::toString);
        assertTrue(!move.to().equals(move.from()), move::toString);
    }

    /// Every partition has as many live copies as the default asks for, or one on each live node.
    private static void checkCopies(TestLayout layout) {
        var input = layout.input();
        int liveNodes = input.image().nodes().size() - input.lostNodes().size();
        for (var state : layout.partitions()) {
            long live = state.replicas().stream()
                    .filter(id -> !input.lostNodes().contains(id))
                    .count();
            assertTrue(live >= Math.min(liveNodes, input.defaults().topics()), () -> "copies are missing: " + state);
        }
    }

    private static TestLayout randomLayout(Random random) {
        var layout = new TestLayout();
        int nodes = 1 + random.nextInt(8);
        int racks = 1 + random.nextInt(4);
        for (int id = 1; id <= nodes; id++) layout.addNode(id, "rack-" + random.nextInt(racks));
        int topics = 1 + random.nextInt(30);
        for (int i = 0; i < topics; i++) {
            var partitions = new ArrayList<List<Integer>>();
            int count = 1 + random.nextInt(5);
            for (int p = 0; p < count; p++) partitions.add(randomReplicas(nodes, random));
            addTopic(layout, "topic-" + i, partitions);
            for (int p = 0; p < count; p++)
                layout.setLoad("topic-" + i, p, 1L << random.nextInt(35), 1L << random.nextInt(28));
        }
        int newNodes = random.nextInt(3);
        for (int id = nodes + 1; id <= nodes + newNodes; id++) layout.addNode(id, "rack-" + random.nextInt(racks));
        if (nodes > 2 && random.nextInt(3) == 0) loseNode(layout, 1 + random.nextInt(nodes));
        return layout;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // an array of lists
    private static void addTopic(TestLayout layout, String name, List<List<Integer>> partitions) {
        layout.addTopic(name, partitions.toArray(List[]::new));
    }

    private static List<Integer> randomReplicas(int nodes, Random random) {
        var ids = new ArrayList<>(IntStream.rangeClosed(1, nodes).boxed().toList());
        Collections.shuffle(ids, random);
        return ids.subList(0, 1 + random.nextInt(Math.min(nodes, 5)));
    }

    /// Partitions that were only on this node wait for it, so they are left out of the check.
    private static void loseNode(TestLayout layout, int id) {
        boolean isNeeded =
                layout.partitions().stream().anyMatch(state -> state.replicas().equals(List.of(id)));
        if (!isNeeded) layout.lose(id);
    }
}
