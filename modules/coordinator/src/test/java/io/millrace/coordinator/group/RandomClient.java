package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A consumer that follows the protocol, pauses, leaves, or restarts.
///
/// It revokes its partitions before it rejoins, as eager assignors do.
final class RandomClient {

    static final int PARTITIONS = 8;

    /// The state of the client.
    private sealed interface State {
        record Idle() implements State {}

        record Joining(long token) implements State {}

        record Assigning(Joined joined) implements State {}

        record Syncing(long token) implements State {}

        record Stable(Set<Integer> owned) implements State {}
    }

    private final int number;
    private final @Nullable String instance;
    private final Random random;
    private String memberId = "";
    private int generation = -1;
    private int minGeneration;
    private long nextOffset;
    private State state = new State.Idle();

    RandomClient(int number, @Nullable String instance, Random random) {
        this.number = number;
        this.instance = instance;
        this.random = random;
    }

    String name() {
        return "client" + number;
    }

    MemberRef memberRef() {
        return new MemberRef(memberId, instance);
    }

    int generation() {
        return generation;
    }

    boolean isStable() {
        return state instanceof State.Stable;
    }

    Set<Integer> owned() {
        return state instanceof State.Stable stable ? stable.owned() : Set.of();
    }

    /// The coordinator failed over: pending requests will not be answered, and the new one does not know a
    /// generation that was never assigned.
    void lostConnection() {
        minGeneration = 0;
        if (state instanceof State.Joining || state instanceof State.Syncing) state = new State.Idle();
    }

    /// Any action that a client may take.
    void act(GroupStateMachineHost shard) {
        int dice = random.nextInt(100);
        if (dice < 85) {
            step(shard);
        } else if (dice < 88) {
            join(shard);
        } else if (dice < 92 && instance == null) {
            shard.call(GroupResponse.Left.class, GroupStateMachineHost.leave(memberRef()));
            restart();
        } else if (dice < 95) {
            restart();
        }
    }

    /// The next step of the protocol.
    void step(GroupStateMachineHost shard) {
        switch (state) {
            case State.Idle _ -> join(shard);
            case State.Joining joining -> {
                if (!shard.isWaiting(joining.token())) joined(shard.response(joining.token()));
            }
            case State.Assigning assigning -> {
                var sync = GroupStateMachineHost.sync(memberRef(), generation, assignments(assigning.joined()));
                state = new State.Syncing(shard.send(sync));
            }
            case State.Syncing syncing -> {
                if (!shard.isWaiting(syncing.token())) synced(shard.response(syncing.token()));
            }
            case State.Stable _ -> {
                if (shard.call(GroupStateMachineHost.heartbeat(memberRef(), generation)) instanceof Refused refused)
                    refused(refused.code());
            }
        }
    }

    /// Tries to commit, and returns the committed offset. Only an owner of the current generation may succeed.
    Optional<OffsetToCommit> commit(GroupStateMachineHost shard) {
        if (generation < 0 || random.nextInt(3) > 0) return Optional.empty();
        var offset = new OffsetToCommit("topic", Uuid.ONE_UUID, random.nextInt(PARTITIONS), ++nextOffset, -1, null);
        var description = shard.call(GroupResponse.Described.class, GroupStateMachineHost.describe());
        var response = shard.call(token -> new GroupCommand.CommitOffsets(
                token,
                GroupStateMachineHost.GROUP,
                generation,
                memberRef(),
                List.of(offset),
                Errors.ILLEGAL_GENERATION,
                -1));
        if (!(response instanceof Committed)) return Optional.empty();
        boolean isMember = description.members().stream()
                .anyMatch(member -> member.memberId().equals(memberId));
        assertTrue(isMember, name() + " committed without being a member");
        assertTrue(
                description.state().equals("Stable") || description.state().equals("PreparingRebalance"),
                description.state());
        return Optional.of(offset);
    }

    private void restart() {
        memberId = "";
        generation = -1;
        state = new State.Idle();
    }

    private void join(GroupStateMachineHost shard) {
        var protocols = random.nextInt(10) == 0 ? new String[] {"sticky"} : new String[] {"range", "sticky"};
        boolean modern = random.nextInt(4) > 0;
        state = new State.Joining(
                shard.send(shard.join(memberRef(), GroupStateMachineHost.options(protocols), modern, modern)));
    }

    private void joined(GroupResponse response) {
        switch (response) {
            case JoinRefused refused
            when refused.code() == Errors.MEMBER_ID_REQUIRED -> {
                memberId = refused.memberId();
                state = new State.Idle();
            }
            case JoinRefused refused -> refused(refused.code());
            case Joined joined -> {
                assertTrue(joined.generation() >= minGeneration, "generations never decrease");
                minGeneration = joined.generation();
                memberId = joined.memberId();
                generation = joined.generation();
                state = new State.Assigning(joined);
            }
            default -> throw new AssertionError(response);
        }
    }

    private Map<String, OpaqueBytes> assignments(Joined joined) {
        var assignments = new HashMap<String, OpaqueBytes>();
        if (!joined.leader().equals(memberId) || joined.skipAssignment()) return assignments;
        var lists = new HashMap<String, StringBuilder>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var owner = joined.members().get(random.nextInt(joined.members().size()));
            lists.computeIfAbsent(owner.memberId(), _ -> new StringBuilder()).append(partition);
        }
        lists.forEach((member, list) -> assignments.put(member, GroupStateMachineHost.bytes(list.toString())));
        return assignments;
    }

    private void synced(GroupResponse response) {
        if (response instanceof Refused refused) {
            refused(refused.code());
            return;
        }
        if (!(response instanceof Synced synced)) throw new AssertionError(response);
        var list = new String(synced.assignment().bytes(), java.nio.charset.StandardCharsets.UTF_8);
        state = new State.Stable(IntStream.range(0, list.length())
                .mapToObj(i -> list.charAt(i) - '0')
                .collect(Collectors.toSet()));
    }

    private void refused(Errors code) {
        switch (code) {
            case REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION -> state = new State.Idle();
            case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID -> restart();
            case INCONSISTENT_GROUP_PROTOCOL -> state = new State.Idle();
            default -> assertEquals(Errors.NONE, code);
        }
    }
}
