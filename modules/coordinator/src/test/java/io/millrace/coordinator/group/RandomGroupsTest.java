package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Described;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Seeds;
import io.millrace.model.statemachine.Effect.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Several clients send random requests, time advances in random steps, and coordinators fail over.
///
/// What must hold after every step:
/// - no partition has two owners that are members (G1);
/// - only an owner of the current generation commits (G2);
/// - the last committed offset is returned, also by the next coordinator (G3);
/// - the next coordinator describes a stable or empty group in the same way.
///
/// And in the end, when all clients follow the protocol: the group is stable and every partition has an owner
/// (G4), and when all have left, the group has no members.
@Tag("seeds")
class RandomGroupsTest {

    private static final int RUNS = Seeds.count(150);
    private static final int STEPS = 400;

    @Test
    void ownershipIsExclusiveAndOffsetsAreKept() {
        long seed = Seeds.any();
        for (int run = 0; run < RUNS; run++) {
            try {
                new Story(new Random(seed + run)).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + (seed + run), e);
            }
        }
    }

    private static final class Story {
        private final Random random;
        private final GroupCoordinatorConfig settings;
        private final List<RandomClient> clients;
        private final Map<Integer, Long> committed = new TreeMap<>();
        private GroupStateMachineHost shard;

        private Story(Random random) {
            this.random = random;
            var defaults = GroupCoordinatorConfig.defaults();
            var sessions = new GroupCoordinatorConfig.Sessions(6_000, 1_800_000, random.nextInt(3) * 500, 60_000);
            settings = new GroupCoordinatorConfig(sessions, defaults.sizes(), defaults.retention());
            shard = new GroupStateMachineHost(settings);
            clients = IntStream.range(0, 2 + random.nextInt(5))
                    .mapToObj(i -> new RandomClient(i, random.nextInt(3) == 0 ? "static" + i : null, random))
                    .toList();
        }

        private void run() {
            for (int step = 0; step < STEPS; step++) {
                step();
                check();
            }
            settle();
            disband();
        }

        private void step() {
            int dice = random.nextInt(100);
            if (dice < 80) {
                var client = clients.get(random.nextInt(clients.size()));
                client.act(shard);
                client.commit(shard).ifPresent(position -> committed.put(position.partition(), position.offset()));
            } else if (dice < 98) {
                shard.advance(random.nextInt(dice < 95 ? 500 : 20_000));
            } else {
                shard = shard.successor(settings);
                shard.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
                clients.forEach(RandomClient::lostConnection);
            }
        }

        private void check() {
            var owners = new HashMap<Integer, String>();
            for (var client : clients) {
                if (!isMember(client)) continue;
                for (int partition : client.owned()) {
                    var other = owners.put(partition, client.name());
                    assertEquals(null, other, client.name() + " owns " + partition + " too");
                }
            }
            assertEquals(committed, positions(shard));
            var next = shard.successor(settings);
            assertEquals(committed, positions(next));
            var live = shard.call(Described.class, GroupStateMachineHost.describe());
            if (live.state().equals("Stable") || live.state().equals("Empty")) {
                assertEquals(live, next.call(Described.class, GroupStateMachineHost.describe()));
            }
        }

        /// Deciding does not change state, so this command has no effect.
        private boolean isMember(RandomClient client) {
            var heartbeat = new GroupCommand.Heartbeat(
                    -1, GroupStateMachineHost.GROUP, client.generation(), client.memberRef());
            var effect = shard.stateMachine
                    .decide(heartbeat, shard.nowMs())
                    .effects()
                    .getLast();
            if (!(effect instanceof Reply<GroupCommand, GroupResponse> reply)) throw new AssertionError(effect);
            return !(reply.response() instanceof Refused refused) || refused.code() == Errors.REBALANCE_IN_PROGRESS;
        }

        private static Map<Integer, Long> positions(GroupStateMachineHost shard) {
            var offsets = new TreeMap<Integer, Long>();
            for (var position : shard.call(
                            OffsetsFetched.class,
                            token -> new GroupCommand.FetchOffsets(token, GroupStateMachineHost.GROUP, null, null))
                    .partitions()) {
                if (position.offset() != null)
                    offsets.put(position.partition(), position.offset().offset());
            }
            return offsets;
        }

        private void settle() {
            for (int round = 0; round < 2_000; round++) {
                for (var client : clients) client.step(shard);
                shard.advance(100);
                check();
                if (allOwned()) return;
            }
            throw new AssertionError(
                    "not stable in the end: " + shard.call(Described.class, GroupStateMachineHost.describe()));
        }

        private boolean allOwned() {
            var owned = new HashSet<Integer>();
            for (var client : clients) {
                if (!client.isStable() || !isMember(client)) return false;
                owned.addAll(client.owned());
            }
            return shard.state().equals("Stable") && owned.size() == RandomClient.PARTITIONS;
        }

        private void disband() {
            var tokens = new ArrayList<Long>();
            for (var client : clients) tokens.add(shard.send(GroupStateMachineHost.leave(client.memberRef())));
            for (long token : tokens) shard.response(GroupResponse.Left.class, token);
            shard.advance(120_000);
            assertEquals("Empty", shard.state());
            shard.timers.keySet().remove("expiry");
            assertTrue(shard.timers.isEmpty(), "timers are left: " + shard.timers);
        }
    }
}
