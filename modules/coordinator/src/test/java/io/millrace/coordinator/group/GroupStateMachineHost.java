package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.ShareGroupCommand;
import io.millrace.model.HeapSize;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Ephemeral;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Hosts a [GroupStateMachine] in memory for tests: with its log, timers on a manual clock, and the responses by
/// token.
///
/// Every decision is made twice and must be equal: deciding does not change state.
public final class GroupStateMachineHost {

    public static final String GROUP = "orders";
    public static final int SESSION_MS = 10_000;
    public static final int REBALANCE_MS = 30_000;

    public record Timer(long atMs, long order, GroupCommand command) {}

    public final GroupStateMachine stateMachine;
    public final List<GroupRecord> log = new ArrayList<>();
    public final Map<String, Timer> timers = new HashMap<>();

    /// Background tasks that have not run yet.
    public final ArrayDeque<GroupTask> tasks = new ArrayDeque<>();

    /// What the share coordinators answer.
    public Errors stateDeletionCode = Errors.NONE;

    private final Map<Long, GroupResponse> responses = new HashMap<>();
    private long nowMs = 1_700_000_000_000L;
    private long nextToken;
    private long order;
    private long lastId;

    public GroupStateMachineHost() {
        this(GroupCoordinatorConfig.defaults());
    }

    public GroupStateMachineHost(GroupCoordinatorConfig config) {
        this(config, Long.MAX_VALUE);
    }

    public GroupStateMachineHost(GroupCoordinatorConfig config, long heapBytes) {
        this(config, heapBytes, MemoryAccount.UNLIMITED);
    }

    public GroupStateMachineHost(GroupCoordinatorConfig config, long heapBytes, MemoryAccount shared) {
        stateMachine = new GroupStateMachine(config, heapBytes, shared);
    }

    public long nowMs() {
        return nowMs;
    }

    /// Sends a command, and returns its token; the response may come later.
    public long send(LongFunction<GroupCommand> command) {
        long token = nextToken++;
        submit(command.apply(token));
        return token;
    }

    /// Sends a command that is answered at once.
    public GroupResponse call(LongFunction<GroupCommand> command) {
        return response(send(command));
    }

    public <A extends GroupResponse> A call(Class<A> as, LongFunction<GroupCommand> command) {
        return assertInstanceOf(as, call(command));
    }

    public GroupResponse response(long token) {
        var response = responses.get(token);
        assertNotNull(response, "still waiting");
        return response;
    }

    public <A extends GroupResponse> A response(Class<A> as, long token) {
        return assertInstanceOf(as, response(token));
    }

    public boolean isWaiting(long token) {
        return !responses.containsKey(token);
    }

    public void submit(GroupCommand command) {
        var decision = stateMachine.decide(command, nowMs);
        assertEquals(decision, stateMachine.decide(command, nowMs), "deciding changed something");
        for (var record : decision.records()) {
            stateMachine.apply(record);
            if (!(record instanceof Ephemeral)) log.add(record);
        }
        for (var effect : decision.effects()) {
            switch (effect) {
                case Effect.Reply<GroupCommand, GroupResponse> reply ->
                    assertNull(responses.put(reply.token(), reply.response()), "answered twice");
                case Effect.SetTimer<GroupCommand, GroupResponse> timer ->
                    timers.put(timer.key(), new Timer(nowMs + timer.delayMs(), order++, timer.command()));
                case Effect.CancelTimer<GroupCommand, GroupResponse> timer -> timers.remove(timer.key());
                case Effect.RunTask<GroupCommand, GroupResponse> start ->
                    tasks.add(assertInstanceOf(GroupTask.class, start.task()));
            }
        }
    }

    /// Appends the marker that ends a producer's transaction.
    public void endTransaction(long producerId, boolean isCommit) {
        var ended = new GroupRecord.TransactionEnded(producerId, isCommit);
        stateMachine.apply(ended);
        log.add(ended);
    }

    /// Runs all pending background tasks.
    public void runTasks() {
        while (!tasks.isEmpty()) {
            submit(
                    switch (tasks.remove()) {
                        case GroupTask.Computation computation -> GroupTaskRunner.run(computation);
                        case GroupTask.SplitQuery query -> throw new AssertionError("the test must answer " + query);
                        case GroupTask.CreateShareState task ->
                            new ShareGroupCommand.ShareStateCreated(task.group(), task.partitions());
                        case GroupTask.DeleteShareState task ->
                            new ShareGroupCommand.ShareStateDeleted(task, deletion(task));
                    });
        }
    }

    /// The result of deleting the state of a share group: `stateDeletionCode` for each topic.
    private Map<Uuid, Errors> deletion(GroupTask.DeleteShareState task) {
        var codes = new HashMap<Uuid, Errors>();
        for (var id : task.partitions().byTopic().keySet()) codes.put(id, stateDeletionCode);
        return codes;
    }

    /// Advances the clock and fires timers in their order.
    public void advance(long ms) {
        long untilMs = nowMs + ms;
        while (fireNextTimer(untilMs)) {}
        nowMs = untilMs;
    }

    private boolean fireNextTimer(long untilMs) {
        var next = timers.entrySet().stream()
                .filter(timer -> timer.getValue().atMs() <= untilMs)
                .min(Comparator.comparingLong((Map.Entry<String, Timer> timer) ->
                                timer.getValue().atMs())
                        .thenComparingLong(timer -> timer.getValue().order()));
        if (next.isEmpty()) return false;
        timers.remove(next.get().getKey());
        nowMs = next.get().getValue().atMs();
        submit(next.get().getValue().command());
        return true;
    }

    /// The next coordinator, restored from the log.
    public GroupStateMachineHost successor(GroupCoordinatorConfig config) {
        var next = new GroupStateMachineHost(config);
        next.nowMs = nowMs;
        next.nextToken = nextToken;
        next.lastId = lastId;
        log.forEach(next.stateMachine::apply);
        next.log.addAll(log);
        return next;
    }

    /// Fails if the groups with their timers take more heap than their budgets count.
    ///
    /// @param cluster the metadata, which all coordinators share
    public void assertHeapIsCounted(ClusterView cluster) {
        var memory = stateMachine.memory();
        long emptyBytes = HeapSize.of(new GroupStateMachine(GroupCoordinatorConfig.defaults()), cluster);
        HeapSize.assertAtMost(
                memory.groupBytes() + memory.memberBytes(),
                HeapSize.of(stateMachine, timers, cluster) - emptyBytes,
                stateMachine);
    }

    // Commands:

    public static GroupCommand.MemberRef memberRef(String memberId) {
        return new GroupCommand.MemberRef(memberId, null);
    }

    public static GroupCommand.MemberRef memberRef(String memberId, @Nullable String instanceId) {
        return new GroupCommand.MemberRef(memberId, instanceId);
    }

    public static GroupCommand.JoinOptions options(String... protocols) {
        var list = IntStream.range(0, protocols.length)
                .mapToObj(i -> new AssignmentProtocol(protocols[i], bytes("says " + protocols[i])))
                .toList();
        return new GroupCommand.JoinOptions(SESSION_MS, REBALANCE_MS, "consumer", list);
    }

    public static OpaqueBytes bytes(String text) {
        return OpaqueBytes.of(text.getBytes(StandardCharsets.UTF_8));
    }

    public LongFunction<GroupCommand> join(GroupCommand.MemberRef memberRef, GroupCommand.JoinOptions options) {
        return join(memberRef, options, true, true);
    }

    public LongFunction<GroupCommand> join(
            GroupCommand.MemberRef memberRef,
            GroupCommand.JoinOptions options,
            boolean mustReturnWithId,
            boolean maySkip) {
        var client = new GroupCommand.Client("app", "/10.0.0.1");
        var joiner = new GroupCommand.JoinDetails(new Uuid(7, ++lastId), mustReturnWithId, maySkip, "");
        return token -> new GroupCommand.Join(token, GROUP, memberRef, client, options, joiner);
    }

    public static LongFunction<GroupCommand> sync(GroupCommand.MemberRef memberRef, int generation) {
        return sync(memberRef, generation, Map.of());
    }

    public static LongFunction<GroupCommand> sync(
            GroupCommand.MemberRef memberRef, int generation, Map<String, OpaqueBytes> assignments) {
        return token -> new GroupCommand.Sync(token, GROUP, generation, memberRef, "consumer", null, assignments);
    }

    public static LongFunction<GroupCommand> heartbeat(GroupCommand.MemberRef memberRef, int generation) {
        return token -> new GroupCommand.Heartbeat(token, GROUP, generation, memberRef);
    }

    public static LongFunction<GroupCommand> leave(GroupCommand.MemberRef... members) {
        return token -> new GroupCommand.Leave(token, GROUP, List.of(members));
    }

    public static LongFunction<GroupCommand> describe() {
        return token -> new GroupCommand.Describe(token, GROUP);
    }

    public String state() {
        return call(GroupResponse.Described.class, describe()).state();
    }

    // Common steps:

    /// Requests an id for a new dynamic member.
    public String newMemberId() {
        var refused = call(GroupResponse.JoinRefused.class, join(memberRef(""), options("range")));
        assertEquals(Errors.MEMBER_ID_REQUIRED, refused.code());
        return refused.memberId();
    }

    /// Creates a stable group of `count` members; the first one leads. Each has its own id as assignment.
    public List<String> stableGroupOf(int count) {
        var ids = IntStream.range(0, count).mapToObj(_ -> newMemberId()).toList();
        var tokens = ids.stream()
                .map(id -> send(join(memberRef(id), options("range", "roundrobin"))))
                .toList();
        advance(0);
        var joined = response(GroupResponse.Joined.class, tokens.getFirst());
        var assignments = new HashMap<String, OpaqueBytes>();
        for (var id : ids) assignments.put(id, bytes(id));
        for (var id : ids.subList(1, count)) send(sync(memberRef(id), joined.generation()));
        call(GroupResponse.Synced.class, sync(memberRef(ids.getFirst()), joined.generation(), assignments));
        return ids;
    }
}
