package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnStateMachine;
import io.millrace.coordinator.txn.WriteMarkersTask;
import io.millrace.model.Promise;
import io.millrace.model.statemachine.Effect;
import io.millrace.replica.Shard;
import io.millrace.request.ProducerIdAllocator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/// A transaction coordinator in memory. Records are committed at once, timeouts fire at once, and markers are
/// written when the test calls [#writeMarkers].
final class InMemoryTxnCoordinator implements TxnCommandRouter {

    /// The error for every command; `NONE` to handle them.
    Errors refusal = Errors.NONE;

    private final TxnStateMachine machine = new TxnStateMachine(TxnCoordinatorConfig.defaults());
    private final Map<Long, Promise<TxnResponse>> open = new HashMap<>();
    private final List<WriteMarkersTask> markerTasks = new ArrayList<>();
    private long nextToken;
    private long nextId = 100;

    /// Allocates producer ids from a counter.
    ProducerIdOnDemand producerIds() {
        return new ProducerIdOnDemand(this, _ -> Promise.completed(new ProducerIdAllocator.Allocation.Id(nextId++)));
    }

    @Override
    public Promise<TxnResponse> submit(Shard caller, String id, LongFunction<TxnCommand> commandFor) {
        if (refusal != Errors.NONE) return Promise.completed(new TxnResponse.Refused(refusal));
        var promise = new Promise<TxnResponse>();
        long token = nextToken++;
        open.put(token, promise);
        run(commandFor.apply(token));
        return promise;
    }

    @Override
    public Promise<TxnResponse> addPartitions(
            Shard caller, String id, SortedSet<TxnPartition> partitions, LongFunction<TxnCommand> command) {
        return submit(caller, id, command);
    }

    @Override
    public Promise<List<TxnResponse>> submitToAll(Shard caller, LongFunction<TxnCommand> commandFor) {
        return submit(caller, "", commandFor).map(List::of);
    }

    void writeMarkers() {
        while (!markerTasks.isEmpty()) run(markerTasks.removeFirst().completionCommand());
    }

    private void run(TxnCommand command) {
        var decision = machine.decide(command, 1_700_000_000_000L);
        decision.records().forEach(machine::apply);
        for (var effect : decision.effects()) {
            switch (effect) {
                case Effect.Reply<TxnCommand, TxnResponse> reply -> {
                    var promise = open.remove(reply.token());
                    if (promise != null) promise.complete(reply.response());
                }
                case Effect.SetTimer<TxnCommand, TxnResponse> timer -> {
                    if (timer.delayMs() == 0 || timer.command() instanceof TxnCommand.EndTxnTimeout)
                        run(timer.command());
                }
                case Effect.CancelTimer<TxnCommand, TxnResponse> _ -> {}
                case Effect.RunTask<TxnCommand, TxnResponse>(var task) -> markerTasks.add((WriteMarkersTask) task);
            }
        }
    }
}
