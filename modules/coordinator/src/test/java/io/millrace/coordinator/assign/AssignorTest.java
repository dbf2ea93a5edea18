package io.millrace.coordinator.assign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.GroupSpec.Member;
import io.millrace.coordinator.assign.GroupSpec.Topic;
import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AssignorTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid BILLS = new Uuid(2, 2);

    private static Member reader(@Nullable String rack, PartitionSet before, Uuid... topics) {
        return new Member(null, rack, new TreeSet<>(Set.of(topics)), before);
    }

    private static PartitionSet some(Uuid topic, Integer... numbers) {
        return new PartitionSet(Map.of(topic, Set.of(numbers)));
    }

    private static <V> V of(Map<String, V> all, String id) {
        var one = all.get(id);
        if (one == null) throw new AssertionError(id + " is not in " + all.keySet());
        return one;
    }

    @Test
    void rangeAssignsContiguousCoPartitionedRanges() {
        var members = new TreeMap<>(Map.of(
                "a", reader(null, PartitionSet.EMPTY, ORDERS, BILLS),
                "b", reader(null, PartitionSet.EMPTY, ORDERS, BILLS),
                "c", new Member("first", null, new TreeSet<>(Set.of(ORDERS)), PartitionSet.EMPTY)));
        var topics = Map.of(ORDERS, new Topic(7, List.of()), BILLS, new Topic(3, List.of()));
        var assignment = Assignor.RANGE.assign(new GroupSpec(members, topics));
        assertEquals(some(ORDERS, 0, 1, 2), assignment.get("c"), "static members come first");
        assertEquals(new PartitionSet(Map.of(ORDERS, Set.of(3, 4), BILLS, Set.of(0, 1))), assignment.get("a"));
        assertEquals(new PartitionSet(Map.of(ORDERS, Set.of(5, 6), BILLS, Set.of(2))), assignment.get("b"));
    }

    @Test
    void uniformMovesAsFewPartitionsAsPossible() {
        var members = new TreeMap<>(Map.of(
                "a", reader(null, some(ORDERS, 0, 1, 2), ORDERS),
                "b", reader(null, some(ORDERS, 3, 4, 5), ORDERS),
                "c", reader(null, PartitionSet.EMPTY, ORDERS)));
        var assignment = Assignor.UNIFORM.assign(new GroupSpec(members, Map.of(ORDERS, new Topic(6, List.of()))));
        assignment.forEach((id, share) -> assertEquals(2, share.count(), id));
        assertTrue(Set.of(0, 1, 2).containsAll(of(assignment, "a").partitions(ORDERS)));
        assertTrue(Set.of(3, 4, 5).containsAll(of(assignment, "b").partitions(ORDERS)));
    }

    @Test
    void uniformPrefersReplicasInTheSameRack() {
        var members = new TreeMap<>(Map.of(
                "a", reader("north", PartitionSet.EMPTY, ORDERS),
                "b", reader("south", PartitionSet.EMPTY, ORDERS)));
        var racks = List.of(Set.of("south"), Set.of("south"), Set.of("north"), Set.of("north"));
        var assignment = Assignor.UNIFORM.assign(new GroupSpec(members, Map.of(ORDERS, new Topic(4, racks))));
        assertEquals(some(ORDERS, 2, 3), assignment.get("a"));
        assertEquals(some(ORDERS, 0, 1), assignment.get("b"));
    }

    @Test
    void membersWithMoreSubscriptionsRelieveTheOthers() {
        var members = new TreeMap<>(Map.of(
                "a", reader(null, some(ORDERS, 0, 1, 2, 3), ORDERS, BILLS),
                "b", reader(null, PartitionSet.EMPTY, BILLS),
                "c", reader(null, PartitionSet.EMPTY, ORDERS)));
        var topics = Map.of(ORDERS, new Topic(4, List.of()), BILLS, new Topic(2, List.of()));
        var assignment = Assignor.UNIFORM.assign(new GroupSpec(members, topics));
        assignment.forEach((id, share) -> assertEquals(2, share.count(), id));
    }

    /// Every partition has one owner that subscribes to its topic. With equal subscriptions, loads differ by at
    /// most one, and repeating the assignment moves nothing.
    @Test
    void anyGroupGetsABalancedAssignment() {
        long seed = Long.getLong("seed", Seeds.any());
        var random = new Random(seed);
        for (int run = 0; run < 3_000; run++) {
            boolean isEqual = random.nextBoolean();
            var spec = random(random, isEqual);
            for (var assignor : List.of(Assignor.UNIFORM, Assignor.RANGE)) {
                var assignment = assignor.assign(spec);
                var where = "seed " + seed + ", run " + run + ", " + assignor;
                assertWhole(spec, assignment, where);
                if (assignor != Assignor.UNIFORM) continue;
                if (isEqual) {
                    var loads = assignment.values().stream()
                            .mapToInt(PartitionSet::count)
                            .summaryStatistics();
                    assertTrue(loads.getMax() - loads.getMin() <= 1, where + ": " + loads);
                }
                var again = new TreeMap<String, Member>();
                spec.members()
                        .forEach((id, one) ->
                                again.put(id, new Member(null, one.rack(), one.topics(), of(assignment, id))));
                assertEquals(assignment, assignor.assign(new GroupSpec(again, spec.topics())), where);
            }
        }
    }

    private static GroupSpec random(Random random, boolean isEqual) {
        var topics = new TreeMap<Uuid, Topic>();
        for (int i = 0; i <= random.nextInt(5); i++) {
            var racks = new ArrayList<Set<String>>();
            int partitions = 1 + random.nextInt(20);
            if (random.nextBoolean()) {
                for (int p = 0; p < partitions; p++) racks.add(Set.of("rack" + random.nextInt(3)));
            }
            topics.put(new Uuid(i, i), new Topic(partitions, racks));
        }
        var members = new TreeMap<String, Member>();
        for (int i = 0; i <= random.nextInt(8); i++) {
            var read = new TreeSet<>(topics.keySet());
            if (!isEqual) read.removeIf(_ -> random.nextBoolean());
            var before = new TreeMap<Uuid, Set<Integer>>();
            topics.forEach((id, topic) -> before.put(id, Set.of(random.nextInt(topic.partitionCount() + 2))));
            members.put("m" + i, new Member(null, "rack" + random.nextInt(4), read, new PartitionSet(before)));
        }
        var read = new TreeMap<>(topics);
        read.keySet()
                .removeIf(id ->
                        members.values().stream().noneMatch(one -> one.topics().contains(id)));
        return new GroupSpec(members, read);
    }

    private static void assertWhole(GroupSpec spec, Map<String, PartitionSet> assignment, String where) {
        assertEquals(spec.members().keySet(), new TreeSet<>(assignment.keySet()), where);
        int all = 0;
        var owned = new TreeSet<String>();
        for (var share : assignment.entrySet()) {
            var topics = of(spec.members(), share.getKey()).topics();
            assertTrue(topics.containsAll(share.getValue().byTopic().keySet()), where);
            share.getValue()
                    .byTopic()
                    .forEach((id, numbers) -> numbers.forEach(number -> owned.add(id + "-" + number)));
            all += share.getValue().count();
        }
        int expected =
                spec.topics().values().stream().mapToInt(Topic::partitionCount).sum();
        assertEquals(expected, all, where);
        assertEquals(expected, owned.size(), where);
    }

    @Test
    void aThousandMembersOfALargeTopicAreAssignedQuickly() {
        var members = new TreeMap<String, Member>();
        for (int i = 0; i < 1_000; i++) members.put("m" + i, reader(null, PartitionSet.EMPTY, ORDERS, BILLS));
        var topics = Map.of(ORDERS, new Topic(50_000, List.of()), BILLS, new Topic(50_000, List.of()));
        var assignment = Assignor.UNIFORM.assign(new GroupSpec(members, topics));
        assignment.forEach((id, share) -> assertEquals(100, share.count(), id));
    }
}
