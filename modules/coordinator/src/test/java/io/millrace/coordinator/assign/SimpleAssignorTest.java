package io.millrace.coordinator.assign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.GroupSpec.Member;
import io.millrace.coordinator.assign.GroupSpec.Topic;
import io.millrace.model.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("seeds")
class SimpleAssignorTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid BILLS = new Uuid(2, 2);

    private final long seed = Long.getLong("seed", Seeds.any());
    private final Random random = new Random(seed);

    private static GroupSpec group(int members, int partitions) {
        var all = new TreeMap<String, Member>();
        for (int i = 0; i < members; i++) all.put("m" + i, member(Set.of(ORDERS), PartitionSet.EMPTY));
        return new GroupSpec(all, Map.of(ORDERS, new Topic(partitions, List.of())));
    }

    private static Member member(Set<Uuid> topics, PartitionSet before) {
        return new Member(null, null, new TreeSet<>(topics), before);
    }

    private static Map<String, Integer> readersOf(Map<String, PartitionSet> assignment) {
        var readers = new TreeMap<String, Integer>();
        for (var assigned : assignment.values())
            assigned.byTopic()
                    .forEach((topic, numbers) ->
                            numbers.forEach(number -> readers.merge(topic + "-" + number, 1, Integer::sum)));
        return readers;
    }

    /// Otherwise the records of a member that hangs would never get to another member.
    @Test
    void everyMemberHasAllPartitions() {
        var assignment = Assignor.SIMPLE.assign(group(3, 7));

        assertEquals(
                List.of(7, 7, 7),
                assignment.values().stream().map(PartitionSet::count).toList());
    }

    @ParameterizedTest
    @CsvSource({"200, 100, 100", "200, 1000, 10", "7, 20000, 2"})
    void inAVeryLargeGroupTheMembersTakeTurns(int members, int partitions, int sharing) {
        var assignment = Assignor.SIMPLE.assign(group(members, partitions));

        assertEquals(partitions, readersOf(assignment).size());
        assertEquals(Set.of(sharing), Set.copyOf(readersOf(assignment).values()));
        var counts = assignment.values().stream().mapToInt(PartitionSet::count).summaryStatistics();
        assertTrue(counts.getMax() - counts.getMin() <= 1, counts.toString());
    }

    /// Members come and go, and topics grow. Every member has partitions, and every partition has members. With
    /// equal subscriptions, repeating the assignment moves nothing.
    @Test
    void anyGroupGetsAWholeAssignmentWithFewChanges() {
        for (int run = 0; run < Seeds.count(300); run++) {
            boolean isEqual = random.nextBoolean();
            var members = new TreeMap<String, Member>();
            var topics = new TreeMap<>(
                    Map.of(ORDERS, new Topic(1 + random.nextInt(5), List.of()), BILLS, new Topic(2, List.of())));
            for (int change = 0; change < 30; change++) {
                var where = "seed %d, run %d, change %d".formatted(seed, run, change);
                boolean isJoining = members.size() < 2 || random.nextBoolean();
                if (isJoining) {
                    var read = isEqual || random.nextBoolean() ? topics.keySet() : Set.of(BILLS);
                    members.put("m" + random.nextInt(1_000), member(read, PartitionSet.EMPTY));
                } else {
                    members.remove(List.copyOf(members.keySet()).get(random.nextInt(members.size())));
                }
                var read = new TreeMap<>(topics);
                read.keySet()
                        .removeIf(id -> members.values().stream()
                                .noneMatch(one -> one.topics().contains(id)));
                var assignment = Assignor.SIMPLE.assign(new GroupSpec(members, read));
                assertWhole(members, read, assignment, where);
                members.replaceAll((id, one) -> member(one.topics(), assignment.getOrDefault(id, PartitionSet.EMPTY)));
                if (isEqual) assertEquals(assignment, Assignor.SIMPLE.assign(new GroupSpec(members, read)), where);
            }
        }
    }

    private static void assertWhole(
            Map<String, Member> members, Map<Uuid, Topic> topics, Map<String, PartitionSet> assignment, String where) {
        assertEquals(members.keySet(), assignment.keySet(), where);
        members.forEach((id, member) -> {
            var assigned = assignment.getOrDefault(id, PartitionSet.EMPTY);
            assertFalse(assigned.isEmpty(), where + ": " + id + " has nothing: " + assignment);
            assertTrue(member.topics().containsAll(assigned.byTopic().keySet()), where);
        });
        int partitions =
                topics.values().stream().mapToInt(Topic::partitionCount).sum();
        assertEquals(partitions, readersOf(assignment).size(), where + ": " + assignment);
    }

    @Test
    void aNewMemberTakesLittleFromTheOthers() {
        var members = new TreeMap<String, Member>();
        var assignment = new HashMap<String, PartitionSet>();
        long moved = 0;
        for (int i = 0; i < 60; i++) {
            members.put("m" + i, member(Set.of(ORDERS), PartitionSet.EMPTY));
            members.replaceAll((id, one) -> member(one.topics(), assignment.getOrDefault(id, PartitionSet.EMPTY)));
            var next = Assignor.SIMPLE.assign(new GroupSpec(members, Map.of(ORDERS, new Topic(6, List.of()))));
            for (var before : assignment.entrySet())
                for (int number : before.getValue().partitions(ORDERS))
                    if (!next.getOrDefault(before.getKey(), PartitionSet.EMPTY).contains(ORDERS, number)) moved++;
            assignment.putAll(next);
        }
        assertTrue(moved < 70, "moved " + moved);
    }

    @Test
    void aGroupWithoutTopicsHasNoPartitions() {
        var members = new TreeMap<>(Map.of("m", member(Set.of(), PartitionSet.EMPTY)));
        assertEquals(Map.of("m", PartitionSet.EMPTY), Assignor.SIMPLE.assign(new GroupSpec(members, Map.of())));
    }
}
