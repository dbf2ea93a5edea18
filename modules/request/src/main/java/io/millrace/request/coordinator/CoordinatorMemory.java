package io.millrace.request.coordinator;

import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Divides the heap among the coordinators of one kind, and reports how full they are. All event loops and the
/// threads that collect metrics share it.
///
/// Each partition of the internal topic gets an equal part, whichever node leads it. So the state fits when one node
/// has to take over all partitions.
///
/// @param <M> state machine
final class CoordinatorMemory<M> {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorMemory.class);

    /// With a smaller part, a single large group would not fit.
    private static final long MIN_PART_BYTES = 2 << 20;

    private final List<CoordinatorKind.Budget<M>> budgets;
    private final MemoryAccount shared;
    private final Set<M> stateMachines = ConcurrentHashMap.newKeySet();
    private final Set<ClientState> reported = ConcurrentHashMap.newKeySet();

    /// Of the internal topic. Written by the event loops, and read by every thread that admits state.
    private volatile int partitions;

    CoordinatorMemory(List<CoordinatorKind.Budget<M>> budgets, Metrics metrics) {
        this.budgets = budgets;
        this.shared = metrics.memory();
        for (var budget : budgets)
            budget.kind()
                    .exportUsage(
                            metrics,
                            () -> stateMachines.stream()
                                    .mapToLong(budget.usedPercent())
                                    .max()
                                    .orElse(0));
        shared.track(this::reservedBytes);
    }

    /// What the state takes if this node has to take over all partitions, judged by the partitions that it has.
    private long reservedBytes() {
        long bytes = 0;
        int count = 0;
        for (var stateMachine : stateMachines) {
            for (var budget : budgets) bytes += budget.usedBytes().applyAsLong(stateMachine);
            count++;
        }
        return count == 0 ? 0 : bytes * Math.max(count, partitions) / count;
    }

    /// Creates the state machine for one of so many partitions, and counts it until [#release].
    M allocate(int partitions, BiFunction<Long, MemoryAccount, M> factory) {
        this.partitions = partitions;
        var stateMachine =
                factory.apply(Math.max(MIN_PART_BYTES, Runtime.getRuntime().maxMemory() / partitions), shared);
        stateMachines.add(stateMachine);
        return stateMachine;
    }

    void release(M stateMachine) {
        stateMachines.remove(stateMachine);
    }

    /// Warns once for each budget, because most responses have no field for the reason of a refusal.
    void warnIfFull(M stateMachine) {
        for (var budget : budgets) {
            if (budget.usedPercent().applyAsLong(stateMachine) >= 100 && reported.add(budget.kind()))
                LOG.warn(
                        "the memory for {} is used up, and newcomers get POLICY_VIOLATION; remove what is unused, let it"
                                + " expire earlier, or give all nodes a larger heap",
                        budget.kind().label());
        }
    }
}
