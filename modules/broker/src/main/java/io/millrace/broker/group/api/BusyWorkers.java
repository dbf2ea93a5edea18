package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareStateFound;
import io.millrace.coordinator.group.state.ShareGroupCommand.FindShareState;
import io.millrace.coordinator.group.state.StatePartitions;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/// Counts the workers of a share group that hold locks, although they are no members: those that use HTTP, and
/// Kafka clients whose job takes longer than `max.poll.interval.ms`. The stored locks tell, so it does not matter
/// which nodes have restarted. Any event loop may use this.
public final class BusyWorkers {

    /// A member that closes releases its records and leaves at once. The release may take so long to be stored.
    private static final long RELEASE_TIME_NS = 200_000_000;

    private static final Refused BUSY = new Refused(
            Errors.NON_EMPTY_GROUP,
            "Workers hold records of the group. Wait until they have finished, or their locks have run out.");

    private enum Locks {
        NONE,
        HELD,
        UNKNOWN
    }

    private final GroupCommandRouter groups;
    private final ShareStateStore states;
    private final Clock clock;
    private final LockSightings sightings = new LockSightings();

    public BusyWorkers(GroupCommandRouter groups, ShareStateStore states, Clock clock) {
        this.groups = groups;
        this.states = states;
        this.clock = clock;
    }

    GroupCommandRouter groups() {
        return groups;
    }

    /// Submits a command that needs a group without members, unless workers hold records or that is unknown.
    Promise<GroupResponse> submitIfNone(Shard caller, String group, LongFunction<GroupCommand> command) {
        return groups.submit(caller, group, token -> new FindShareState(token, group))
                .flatMap(response -> {
                    if (!(response instanceof ShareStateFound(var partitions))) return Promise.completed(response);
                    return findLasting(caller, group, partitions).flatMap(locks -> switch (locks) {
                        case NONE -> groups.submit(caller, group, command);
                        case HELD -> Promise.<GroupResponse>completed(BUSY);
                        case UNKNOWN -> Promise.<GroupResponse>completed(new Refused(Errors.COORDINATOR_NOT_AVAILABLE));
                    });
                });
    }

    /// All partitions of the group if workers are known to hold records, since they take records of any; else
    /// none.
    Promise<PartitionSet> partitionsOf(Shard caller, String group) {
        return groups.submit(caller, group, token -> new FindShareState(token, group))
                .flatMap(response -> response instanceof ShareStateFound(var partitions)
                        ? findLasting(caller, group, partitions)
                                .map(locks -> locks == Locks.HELD
                                        ? partitions.partitions(
                                                partitions.topics().keySet())
                                        : PartitionSet.EMPTY)
                        : Promise.completed(PartitionSet.EMPTY));
    }

    private Promise<Locks> findLasting(Shard caller, String group, StatePartitions partitions) {
        return find(caller, group, partitions).flatMap(locks -> {
            if (locks != Locks.HELD) return Promise.completed(locks);
            var later = new Promise<Locks>();
            caller.loop()
                    .schedule(
                            RELEASE_TIME_NS,
                            () -> find(caller, group, partitions).thenAccept(later::complete));
            return later;
        });
    }

    private Promise<Locks> find(Shard caller, String group, StatePartitions partitions) {
        var keys = new ArrayList<SharePartition>();
        partitions.topics().forEach((id, topic) -> {
            if (caller.image().readableTopic(id).isPresent())
                for (int index : topic.partitions()) keys.add(new SharePartition(group, id, index));
        });
        return states.summaries(caller, keys).map(results -> {
            var locks = Locks.NONE;
            for (var key : keys) {
                if (!(results.get(key) instanceof SummaryResult.Found found)) locks = Locks.UNKNOWN;
                else if (sightings.isHeld(found.lastLock(), clock.wallMs(), clock.monotonicNs())) return Locks.HELD;
            }
            return locks;
        });
    }
}
