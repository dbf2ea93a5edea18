package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.Assignor;
import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.topology.TaskSpec;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.statemachine.BackgroundTask;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Work for groups that takes longer than a decision may.
public sealed interface GroupTask extends BackgroundTask<GroupCommand> {

    /// Work that would block the event loop too long. `GroupTaskRunner` runs it.
    sealed interface Computation extends GroupTask {}

    /// A question to the leaders of a topic with splits. Results in a [SplitCommand], also if they do not answer.
    sealed interface SplitQuery extends GroupTask {}

    /// The id of the group.
    String group();

    /// Computes a target assignment.
    ///
    /// @param epoch group epoch for which it is computed
    record ComputeAssignment(String group, int epoch, Assignor assignor, GroupSpec spec) implements Computation {}

    /// Computes the target assignment of a streams group for this group epoch.
    record AssignTasks(String group, int epoch, TaskSpec spec) implements Computation {}

    /// Resolves regular expressions to topics.
    ///
    /// @param timeMs when it was requested, milliseconds since 1970
    record ResolveRegexes(String group, Collection<String> regexes, ClusterView cluster, long timeMs)
            implements Computation {}

    /// Creates the state of a share group in these partitions, so that it reads them from the first record on. Results
    /// in [ShareGroupCommand.ShareStateCreated].
    ///
    /// @param isOnlyForEmpty whether partitions that had records before are left out
    record CreateShareState(String group, PartitionSet partitions, boolean isOnlyForEmpty) implements GroupTask {}

    /// Deletes the state that the share coordinators have for a share group in these partitions. Results in
    /// [ShareGroupCommand.ShareStateDeleted].
    ///
    /// @param request waits for the deletion; null for none
    record DeleteShareState(
            String group, PartitionSet partitions, @Nullable GroupCommand request) implements GroupTask {}

    /// Looks for the first record that the group would get from this offset up to the split.
    record ScanParent(String group, Uuid topicId, Split split, long offset) implements SplitQuery {}

    /// Finds out what the members do in parents, and the high watermarks of `partitions`.
    record ProbeReaders(String group, List<ReadParent> parents, List<PartitionId> partitions) implements SplitQuery {}

    /// @param position of the group's next record; -1 if it does not matter whether others follow before the split
    record ReadParent(Uuid topicId, Split split, GroupCommand.Client client, long position) {}
}
