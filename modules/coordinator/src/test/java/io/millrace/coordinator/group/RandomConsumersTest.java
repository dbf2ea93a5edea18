package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.ConsumersDescribed;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Seeds;
import io.millrace.model.statemachine.Effect.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members of a consumer group join, leave, pause, lose responses, restart and change their subscriptions, some
/// of them with the classic protocol; topics are created, grow and are deleted; background tasks are delayed;
/// coordinators fail over.
///
/// What must hold after every step:
/// - no partition is owned by two members, also not in a deleted topic and its successor (G1);
/// - the next coordinator describes the group in the same way.
///
/// And when all clients follow the protocol, every partition has an owner within a few rounds (G4).
@Tag("seeds")
class RandomConsumersTest {

    private static final int RUNS = Seeds.count(300);
    private static final int STEPS = 300;
    private static final List<String> TOPICS = List.of("orders", "bills", "offers", "logs");

    @Test
    void everyPartitionHasAtMostOneOwner() {
        long seed = Long.getLong("seed", Seeds.any());
        int runs = System.getProperty("seed") == null ? RUNS : 1;
        for (int run = 0; run < runs; run++) {
            try {
                new Story(new Random(seed + run)).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + (seed + run), e);
            }
        }
    }

    private static final class Story {
        private final Random random;
        private final List<TestGroupConsumer> followers = new ArrayList<>();
        private final List<ClassicConsumer> classics = new ArrayList<>();
        private TestClusterView cluster = TestClusterView.NOTHING.with("orders", 4);
        private GroupStateMachineHost shard = new GroupStateMachineHost();

        /// Heartbeats that are delayed on their way to this coordinator, while their senders retry.
        private final List<GroupCommand.ConsumerGroupHeartbeat> late = new ArrayList<>();

        /// Of all topics so far, by id. Clients know their partitions by name.
        private final Map<Uuid, String> names = new HashMap<>(Map.of(cluster.id("orders"), "orders"));

        private int lateWords;
        private int ids;

        private Story(Random random) {
            this.random = random;
            if (random.nextBoolean()) cluster = cluster.with(new ClusterView.Times(-1, -1, random.nextInt(3) * 500));
            for (int i = 1 + random.nextInt(4); i > 0; i--) followers.add(follower(i));
            if (random.nextBoolean()) {
                for (int i = 1 + random.nextInt(3); i > 0; i--) {
                    var instance = random.nextInt(3) == 0 ? "classic" + i : null;
                    classics.add(new ClassicConsumer(false, instance, some().toArray(String[]::new)));
                }
            }
            shard.submit(new GroupCommand.Loaded(cluster));
        }

        private TestGroupConsumer follower(int number) {
            var follower = random.nextInt(3) == 0
                    ? TestGroupConsumer.staticMember("static" + number, "member" + ids++)
                    : new TestGroupConsumer("member" + ids++);
            follower.topics = some();
            return follower;
        }

        private Set<String> some() {
            var some = new TreeSet<String>();
            some.add(TOPICS.get(random.nextInt(TOPICS.size())));
            if (random.nextBoolean()) some.add(TOPICS.get(random.nextInt(TOPICS.size())));
            return some;
        }

        private void run() {
            for (int step = 0; step < STEPS; step++) {
                step();
                check();
            }
            settle();
        }

        private void step() {
            int dice = random.nextInt(100);
            if (dice < 50) {
                var client = followers.get(random.nextInt(followers.size()));
                if (client.heartbeat(shard) == Errors.UNRELEASED_INSTANCE_ID) client.abandon();
            } else if (dice < 65 && !classics.isEmpty()) {
                classics.get(random.nextInt(classics.size())).step(shard, cluster);
            } else if (dice < 72) {
                beatInVain(followers.get(random.nextInt(followers.size())));
            } else if (dice < 80) {
                shard.advance(random.nextInt(dice < 78 ? 500 : 20_000));
            } else if (dice < 84) {
                change(followers.get(random.nextInt(followers.size())));
            } else if (dice < 88) {
                follow(TOPICS.get(random.nextInt(TOPICS.size())), random.nextInt(7));
            } else if (dice < 92) {
                shard.runTasks();
            } else if (dice < 94) {
                begin(followers.get(random.nextInt(followers.size())));
            } else if (dice < 95 && !classics.isEmpty()) {
                classics.get(random.nextInt(classics.size())).leave(shard);
            } else if (dice < 96) {
                shard = shard.successor(GroupCoordinatorConfig.defaults());
                late.clear();
                shard.submit(new GroupCommand.Loaded(cluster));
                classics.forEach(ClassicConsumer::lostConnection);
            }
            if (!late.isEmpty() && random.nextInt(5) == 0) shard.submit(late.remove(random.nextInt(late.size())));
        }

        /// Loses the response, or delays the request.
        private void beatInVain(TestGroupConsumer client) {
            if (random.nextBoolean()) {
                client.heartbeatWithLostResponse(shard);
            } else {
                late.add(client.request(-2 - lateWords++));
                client.reconnect();
            }
        }

        private void change(TestGroupConsumer client) {
            int dice = random.nextInt(4);
            if (dice == 0) {
                client.leave(shard, ConsumerGroupMember.LEAVE_GROUP_EPOCH);
            } else if (dice == 1 && client.instanceId != null) {
                client.leave(shard, ConsumerGroupMember.LEAVE_GROUP_STATIC_EPOCH);
            } else {
                client.topics = some();
                client.pattern = random.nextInt(3) == 0 ? "o.*" : "";
                client.assignor = random.nextBoolean() ? "range" : "uniform";
                client.needsFullHeartbeat = true;
            }
        }

        /// Restarts the member with a new id and without its state.
        private void begin(TestGroupConsumer client) {
            client.memberId = "member" + ids++;
            client.abandon();
        }

        /// Changes a topic; to shrink it, deletes and recreates it.
        private void follow(String topic, int partitions) {
            var before = cluster.topic(topic);
            if (before != null && before.spec().partitionCount() > partitions) cluster = cluster.with(topic, 0);
            cluster = cluster.with(topic, partitions);
            if (partitions > 0) names.put(cluster.id(topic), topic);
            shard.submit(new GroupCommand.MetadataChanged(cluster, Set.of(topic)));
        }

        private void check() {
            var owners = new HashMap<String, String>();
            for (var client : followers) {
                if (!isMember(client)) continue;
                client.owned
                        .byTopic()
                        .forEach((id, numbers) ->
                                numbers.forEach(number -> own(owners, names.get(id) + "-" + number, client.memberId)));
            }
            for (var client : classics) {
                if (!isMember(client)) continue;
                for (var partition : client.owned) {
                    var topic = cluster.topic(partition.topic());
                    if (topic != null && client.ownsPartitionsOf(topic.id()))
                        own(
                                owners,
                                topic.name() + "-" + partition.partition(),
                                client.memberRef().toString());
                }
            }
            if (shard.call(this::describe) instanceof ConsumersDescribed description) {
                assertEquals(
                        description.members(),
                        shard.successor(GroupCoordinatorConfig.defaults())
                                .call(ConsumersDescribed.class, this::describe)
                                .members());
            }
        }

        private static void own(Map<String, String> owners, String partition, String memberRef) {
            var other = owners.put(partition, memberRef);
            assertEquals(null, other, memberRef + " owns " + partition + " too");
        }

        private GroupCommand describe(long token) {
            return new GroupCommand.DescribeConsumers(token, GroupStateMachineHost.GROUP);
        }

        /// Deciding does not change state, so this command has no effect.
        private boolean isMember(TestGroupConsumer client) {
            if (client.epoch == ConsumerGroupMember.JOIN_GROUP_EPOCH) return false;
            return knows(shard.stateMachine.decide(client.request(-1), shard.nowMs()));
        }

        private boolean isMember(ClassicConsumer client) {
            var heartbeat = new GroupCommand.Heartbeat(
                    -1, GroupStateMachineHost.GROUP, client.generation(), client.memberRef());
            return knows(shard.stateMachine.decide(heartbeat, shard.nowMs()));
        }

        private static boolean knows(
                io.millrace.model.statemachine.Decision<GroupCommand, GroupRecord, GroupResponse> decision) {
            for (var effect : decision.effects()) {
                if (effect instanceof Reply<GroupCommand, GroupResponse>(long token, var response) && token == -1) {
                    return !(response instanceof Refused(var code, var _))
                            || code == Errors.REBALANCE_IN_PROGRESS
                            || code == Errors.FENCED_MEMBER_EPOCH;
                }
            }
            throw new AssertionError("no answer: " + decision);
        }

        private void settle() {
            for (int round = 0; round < 60; round++) {
                for (var client : followers)
                    if (client.heartbeat(shard) == Errors.UNRELEASED_INSTANCE_ID) client.abandon();
                for (var client : classics) client.step(shard, cluster);
                shard.runTasks();
                shard.advance(1_000);
                check();
                if (isWhole()) return;
            }
            throw new AssertionError("not whole in the end: " + shard.call(this::describe));
        }

        private boolean isWhole() {
            if (!(shard.call(this::describe) instanceof ConsumersDescribed described)) return false;
            if (!described.state().equals("Stable")) return false;
            if (described.members().size() != followers.size() + classics.size()) return false;
            int owned = 0;
            for (var client : followers) owned += client.owned.count();
            for (var client : classics) owned += client.owned.size();
            int read = 0;
            for (var topic : cluster.topics().values()) {
                boolean isRead = described.members().stream()
                        .map(member -> member.member().metadata())
                        .anyMatch(metadata -> metadata.topics().contains(topic.name())
                                || (!metadata.regex().isEmpty() && topic.name().startsWith("o")));
                if (isRead) read += topic.spec().partitionCount();
            }
            return owned == read;
        }
    }
}
