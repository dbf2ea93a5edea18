package io.millrace.broker.group;

import io.millrace.coordinator.group.GroupStateMachine;
import io.millrace.coordinator.group.GroupTaskRunner;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateCreated;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateDeleted;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.model.statemachine.Effect;
import io.millrace.replica.Shard;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A group coordinator in memory. Records are committed at once; timers without delay fire at once, others never.
public final class InMemoryGroupCoordinator implements GroupCommandRouter {

    /// The error for every command; `NONE` to handle them.
    public Errors refusal = Errors.NONE;

    private final GroupStateMachine machine = new GroupStateMachine(GroupCoordinatorConfig.defaults());
    private final Map<Long, Promise<GroupResponse>> open = new HashMap<>();
    private final ArrayDeque<GroupCommand> due = new ArrayDeque<>();
    private long nextToken;

    /// Loads the coordinator with this cluster metadata.
    public void load(ClusterImage image) {
        run(new GroupCommand.Loaded(new ImageClusterView(image, true)));
    }

    /// The cluster metadata has changed.
    public void onMetadataUpdate(ClusterImage before, ClusterImage image) {
        new ImageClusterView(image, true)
                .metadataChanged(image.deltaSince(before))
                .ifPresent(this::runAll);
    }

    @Override
    public Promise<GroupResponse> submit(Shard caller, String group, LongFunction<GroupCommand> commandFor) {
        if (refusal != Errors.NONE) return Promise.completed(new GroupResponse.Refused(refusal));
        var promise = new Promise<GroupResponse>();
        long token = nextToken++;
        open.put(token, promise);
        runAll(commandFor.apply(token));
        return promise;
    }

    @Override
    public Promise<GroupResponse> submit(
            Shard caller, String group, OffsetCommitTxnVerifier verifier, LongFunction<GroupCommand> commandFor) {
        return verifier.verify(caller, new Uuid(5, 6), 3)
                .flatMap(code -> code == Errors.NONE
                        ? submit(caller, group, commandFor)
                        : Promise.completed(new GroupResponse.Refused(code)));
    }

    /// A producer's transaction ends.
    public void end(long producerId, boolean isCommit) {
        machine.apply(new GroupRecord.TransactionEnded(producerId, isCommit));
    }

    @Override
    public Promise<Map<Integer, GroupResponse>> submitToAll(Shard caller, LongFunction<GroupCommand> commandFor) {
        return submit(caller, "", commandFor).map(response -> Map.of(0, response));
    }

    /// Runs a command, and those that follow from it.
    private void runAll(GroupCommand first) {
        for (var command = first; command != null; command = due.poll()) run(command);
    }

    private void run(GroupCommand command) {
        var decision = machine.decide(command, 1_700_000_000_000L);
        decision.records().forEach(machine::apply);
        for (var effect : decision.effects()) {
            switch (effect) {
                case Effect.Reply<GroupCommand, GroupResponse> reply -> {
                    var promise = open.remove(reply.token());
                    if (promise != null) promise.complete(reply.response());
                }
                case Effect.SetTimer<GroupCommand, GroupResponse> timer -> {
                    if (timer.delayMs() == 0) due.add(timer.command());
                }
                case Effect.CancelTimer<GroupCommand, GroupResponse> _ -> {}
                case Effect.RunTask<GroupCommand, GroupResponse> start -> due.add(result((GroupTask) start.task()));
            }
        }
    }

    private static GroupCommand result(GroupTask task) {
        return switch (task) {
            case GroupTask.Computation computation -> GroupTaskRunner.run(computation);
            case GroupTask.SplitQuery query -> throw new AssertionError("no leader answers " + query);
            case GroupTask.CreateShareState creation -> new ShareStateCreated(creation.group(), creation.partitions());
            case GroupTask.DeleteShareState deletion -> {
                var codes = new HashMap<Uuid, Errors>();
                for (var id : deletion.partitions().byTopic().keySet()) codes.put(id, Errors.NONE);
                yield new ShareStateDeleted(deletion, codes);
            }
        };
    }
}
