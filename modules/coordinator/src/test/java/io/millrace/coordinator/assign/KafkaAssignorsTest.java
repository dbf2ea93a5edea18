package io.millrace.coordinator.assign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.GroupSpec.Member;
import io.millrace.coordinator.assign.GroupSpec.Topic;
import io.millrace.model.Seeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;
import org.apache.kafka.coordinator.group.assignor.RangeAssignor;
import org.apache.kafka.coordinator.group.assignor.UniformAssignor;
import org.apache.kafka.coordinator.group.modern.Assignment;
import org.apache.kafka.coordinator.group.modern.GroupSpecImpl;
import org.apache.kafka.coordinator.group.modern.MemberSubscriptionAndAssignmentImpl;
import org.junit.jupiter.api.Test;

/// Compares the assignors with Kafka's on the same random groups, while members join and leave and topics grow.
class KafkaAssignorsTest {

    private static final int GROUPS = 500;
    private static final int CHANGES = 20;

    private final long seed = Long.getLong("seed", Seeds.any());
    private final Random random = new Random(seed);

    /// What the assignments of one assignor cost in total.
    private static final class Cost {
        long moved;
        long unevenness;

        void add(GroupSpec spec, Map<String, PartitionSet> assignment) {
            moved += moved(spec, assignment);
            for (var share : assignment.values()) unevenness += (long) share.count() * share.count();
        }
    }

    @Test
    void rangeMatchesKafka() {
        for (int i = 0; i < GROUPS; i++) {
            boolean isEqual = random.nextBoolean();
            var spec = group(isEqual);
            for (int change = 0; change < CHANGES; change++) {
                var assignment = Assignor.RANGE.assign(spec);
                assertEquals(
                        kafka(new RangeAssignor(), spec), assignment, "seed " + seed + ", group " + i + ": " + spec);
                spec = changed(after(spec, assignment), isEqual);
            }
        }
    }

    /// With equal subscriptions there is a minimum of moved partitions, and Kafka's assignor finds it.
    @Test
    void uniformMovesAsFewPartitionsAsKafkaWithEqualSubscriptions() {
        for (int i = 0; i < GROUPS; i++) {
            var spec = group(true);
            for (int change = 0; change < CHANGES; change++) {
                var where = "seed " + seed + ", group " + i + ": " + spec;
                var assignment = Assignor.UNIFORM.assign(spec);
                var kafkaAssignment = kafka(new UniformAssignor(), spec);
                assertTrue(
                        moved(spec, assignment) <= moved(spec, kafkaAssignment),
                        where + "\n" + assignment + "\n" + kafkaAssignment);
                assertEquals(loads(kafkaAssignment), loads(assignment), where);
                spec = changed(after(spec, assignment), true);
            }
        }
    }

    /// With different subscriptions both assignors are heuristic, and neither always finds the best assignment.
    @Test
    void uniformIsAsGoodAsKafkaWithDifferentSubscriptions() {
        var cost = new Cost();
        var kafkaCost = new Cost();
        for (int i = 0; i < GROUPS; i++) {
            var spec = group(false);
            for (int change = 0; change < CHANGES; change++) {
                var assignment = Assignor.UNIFORM.assign(spec);
                cost.add(spec, assignment);
                kafkaCost.add(spec, kafka(new UniformAssignor(), spec));
                spec = changed(after(spec, assignment), false);
            }
        }
        var both = "seed %d: moved %d and %d, unevenness %d and %d"
                .formatted(seed, cost.moved, kafkaCost.moved, cost.unevenness, kafkaCost.unevenness);
        assertTrue(cost.unevenness <= kafkaCost.unevenness * 1.001, both);
        assertTrue(cost.moved <= kafkaCost.moved * 1.05, both);
    }

    private GroupSpec group(boolean isEqual) {
        var topics = new TreeMap<Uuid, Topic>();
        for (int i = random.nextInt(4); i >= 0; i--)
            topics.put(new Uuid(1, i), new Topic(1 + random.nextInt(12), List.of()));
        var group = new GroupSpec(Map.of(), topics);
        for (int i = random.nextInt(6); i >= 0; i--) group = with(group, isEqual);
        return group;
    }

    /// Adds a member.
    private GroupSpec with(GroupSpec group, boolean isEqual) {
        var members = new TreeMap<>(group.members());
        var read = new TreeSet<>(group.topics().keySet());
        if (!isEqual) read.removeIf(_ -> random.nextInt(3) == 0);
        var instanceId = random.nextInt(3) == 0 ? "static" + random.nextInt(1_000_000) : null;
        members.put("member" + random.nextInt(1_000_000), new Member(instanceId, null, read, PartitionSet.EMPTY));
        return new GroupSpec(members, group.topics());
    }

    private GroupSpec changed(GroupSpec group, boolean isEqual) {
        var members = new TreeMap<>(group.members());
        var topics = new TreeMap<>(group.topics());
        switch (random.nextInt(3)) {
            case 0 -> {
                return with(group, isEqual);
            }
            case 1 -> {
                if (members.size() > 1)
                    members.remove(List.copyOf(members.keySet()).get(random.nextInt(members.size())));
            }
            default -> {
                var grown = List.copyOf(topics.keySet()).get(random.nextInt(topics.size()));
                topics.compute(
                        grown, (_, topic) -> new Topic(topic == null ? 1 : topic.partitionCount() + 1, List.of()));
            }
        }
        return new GroupSpec(members, topics);
    }

    private static GroupSpec after(GroupSpec spec, Map<String, PartitionSet> assignment) {
        var members = new TreeMap<String, Member>();
        spec.members()
                .forEach((id, one) -> members.put(
                        id,
                        new Member(
                                one.instanceId(),
                                one.rack(),
                                one.topics(),
                                assignment.getOrDefault(id, PartitionSet.EMPTY))));
        return new GroupSpec(members, spec.topics());
    }

    /// The number of partitions whose owner changed.
    private static long moved(GroupSpec spec, Map<String, PartitionSet> assignment) {
        long moved = 0;
        for (var member : spec.members().entrySet()) {
            var now = assignment.getOrDefault(member.getKey(), PartitionSet.EMPTY);
            for (var topic : member.getValue().previousTarget().byTopic().entrySet())
                for (int partition : topic.getValue()) if (!now.contains(topic.getKey(), partition)) moved++;
        }
        return moved;
    }

    private static List<Integer> loads(Map<String, PartitionSet> assignment) {
        return assignment.values().stream().map(PartitionSet::count).sorted().toList();
    }

    private static Map<String, PartitionSet> kafka(PartitionAssignor assignor, GroupSpec spec) {
        var members = new HashMap<String, MemberSubscriptionAndAssignmentImpl>();
        var owners = new HashMap<Uuid, Map<Integer, String>>();
        spec.members().forEach((id, member) -> {
            var before = new HashMap<Uuid, Set<Integer>>();
            member.previousTarget().byTopic().forEach((topic, partitions) -> {
                before.put(topic, new HashSet<>(partitions));
                for (int partition : partitions)
                    owners.computeIfAbsent(topic, _ -> new HashMap<>()).put(partition, id);
            });
            members.put(
                    id,
                    new MemberSubscriptionAndAssignmentImpl(
                            Optional.empty(),
                            Optional.ofNullable(member.instanceId()),
                            member.topics(),
                            new Assignment(before)));
        });
        boolean isEqual =
                spec.members().values().stream().map(Member::topics).distinct().count() < 2;
        var type = isEqual ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS;
        var assignment = new TreeMap<String, PartitionSet>();
        assignor.assign(new GroupSpecImpl(members, type, owners), describer(spec))
                .members()
                .forEach((id, share) -> assignment.put(id, new PartitionSet(share.partitions())));
        spec.members().keySet().forEach(id -> assignment.putIfAbsent(id, PartitionSet.EMPTY));
        return assignment;
    }

    private static SubscribedTopicDescriber describer(GroupSpec spec) {
        return new SubscribedTopicDescriber() {
            @Override
            public int numPartitions(Uuid topic) {
                return spec.topic(topic).partitionCount();
            }

            @Override
            public Set<String> racksForPartition(Uuid topic, int partition) {
                return Set.of();
            }
        };
    }
}
