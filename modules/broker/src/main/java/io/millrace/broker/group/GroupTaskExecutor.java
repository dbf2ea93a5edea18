package io.millrace.broker.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.GroupTaskRunner;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateCreated;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateDeleted;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.statemachine.BackgroundTask;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.replica.Shard;
import io.millrace.replica.host.TaskExecutor;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.request.FileTaskRunner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the tasks of the group coordinator. Long computations (assignments, regular expressions) run on a file thread,
/// so that they do not block the event loop. They are retried if they fail, or if the file threads' full queue rejects
/// them. The state of share groups is created and deleted by the share coordinators.
final class GroupTaskExecutor implements TaskExecutor<GroupCommand> {

    private static final Logger LOG = LoggerFactory.getLogger(GroupTaskExecutor.class);

    private static final long RETRY_DELAY_NS = 250_000_000;
    private static final int MAX_CHANGES_AT_A_TIME = 64;

    /// The result of creating or deleting the state of a share group in a partition.
    private record StateChange(Uuid topicId, int partition, Errors code) {}

    private final Shard shard;
    private final FileTaskRunner fileTasks;
    private final ShareStateStore shareStates;
    private final PartitionEnds ends;

    GroupTaskExecutor(Shard shard, FileTaskRunner fileTasks, ShareStateStore shareStates, PartitionEnds ends) {
        this.shard = shard;
        this.fileTasks = fileTasks;
        this.shareStates = shareStates;
        this.ends = ends;
    }

    @Override
    public Promise<GroupCommand> run(BackgroundTask<GroupCommand> task) {
        return switch (task) {
            case GroupTask.Computation computation -> {
                var done = new Promise<GroupCommand>();
                start(computation, done);
                yield done;
            }
            case GroupTask.CreateShareState creation -> create(creation);
            case GroupTask.DeleteShareState deletion -> delete(deletion);
            default -> throw new IllegalArgumentException("not a task of the group coordinator: " + task);
        };
    }

    private void start(GroupTask.Computation task, Promise<GroupCommand> done) {
        fileTasks
                .submit(shard, () -> Optional.of(GroupTaskRunner.run(task)), Optional::<GroupCommand>empty, _ -> {})
                .ifPresentOrElse(
                        outcome -> outcome.thenAccept(
                                command -> command.ifPresentOrElse(done::complete, () -> retryLater(task, done))),
                        () -> retryLater(task, done));
    }

    private void retryLater(GroupTask.Computation task, Promise<GroupCommand> done) {
        shard.loop().schedule(RETRY_DELAY_NS, () -> start(task, done));
    }

    private Promise<GroupCommand> create(GroupTask.CreateShareState task) {
        var partitions =
                task.isOnlyForEmpty() ? withoutRecords(task.partitions()) : Promise.completed(task.partitions());
        return partitions
                .flatMap(selected -> change(task.group(), selected, id -> shareStates.create(shard, id, 0)))
                .map(changes -> {
                    var created = new TreeMap<Uuid, Set<Integer>>();
                    for (var change : changes)
                        if (change.code() == Errors.NONE)
                            created.computeIfAbsent(change.topicId(), _ -> new TreeSet<>())
                                    .add(change.partition());
                    if (!task.isOnlyForEmpty()) logFailures(task.group(), changes);
                    return new ShareStateCreated(task.group(), new PartitionSet(created));
                });
    }

    /// Those of the partitions that never had a record, as far as their leaders respond.
    private Promise<PartitionSet> withoutRecords(PartitionSet partitions) {
        var ids = new ArrayList<PartitionId>();
        partitions
                .byTopic()
                .forEach((topicId, indexes) -> indexes.forEach(index -> ids.add(new PartitionId(topicId, index))));
        return ends.find(shard, ids).map(found -> {
            var empty = new TreeMap<Uuid, Set<Integer>>();
            found.forEach((id, end) -> {
                if (end.code() == Errors.NONE && end.offset() == 0)
                    empty.computeIfAbsent(id.topicId(), _ -> new TreeSet<>()).add(id.index());
            });
            return new PartitionSet(empty);
        });
    }

    private static void logFailures(String group, List<StateChange> changes) {
        var failed =
                changes.stream().filter(change -> change.code() != Errors.NONE).toList();
        if (failed.isEmpty()) return;
        LOG.warn(
                "share group {} cannot consume {} new partitions yet; the first of them is {}",
                group,
                failed.size(),
                failed.getFirst());
    }

    private Promise<GroupCommand> delete(GroupTask.DeleteShareState task) {
        return change(task.group(), task.partitions(), id -> shareStates.delete(shard, id))
                .map(changes -> {
                    var codes = new LinkedHashMap<Uuid, Errors>();
                    for (var change : changes)
                        codes.merge(
                                change.topicId(), change.code(), (first, next) -> first == Errors.NONE ? next : first);
                    return new ShareStateDeleted(task, codes);
                });
    }

    /// Changes the states of a group in these partitions, some at a time.
    private Promise<List<StateChange>> change(
            String group, PartitionSet partitions, Function<SharePartition, Promise<Errors>> change) {
        var limiter = new ConcurrencyLimiter(MAX_CHANGES_AT_A_TIME);
        var changes = new ArrayList<Promise<StateChange>>();
        partitions
                .byTopic()
                .forEach((topicId, indexes) -> indexes.forEach(index -> {
                    var id = new SharePartition(group, topicId, index);
                    changes.add(limiter.submit(() -> change.apply(id), () -> Errors.NOT_COORDINATOR)
                            .map(code -> new StateChange(topicId, index, code)));
                }));
        return Promise.allOf(changes);
    }
}
