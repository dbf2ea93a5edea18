package io.millrace.sim.workload.group;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicHistory.RecordPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Records which copies of each source record were written, including those of aborted transactions. At the
/// end, each source record must have exactly one committed copy if the group's committed offset is beyond it
/// (T1). Records that retention may have removed before they could be copied are exempt.
final class CopyHistory {

    private final Map<RecordPosition, List<Long>> copies = new HashMap<>();

    /// A copy of the record at `from` was written, in a transaction that may still abort.
    void onCopied(RecordPosition from, long recordId) {
        copies.computeIfAbsent(from, _ -> new ArrayList<>()).add(recordId);
    }

    /// Called after both topics were read to the end.
    void check(TopicHistory source, TopicHistory target, GroupChecker group) {
        for (var position : source.positions()) {
            long count = copies.getOrDefault(position, List.of()).stream()
                    .filter(target::hasRecord)
                    .count();
            boolean isCertain = position.offset() < group.committedOffset(position.partition())
                    && !source.mayBeDeleted(position)
                    && !target.retentionModel().mayDelete();
            if (count > 1 || (count == 0 && isCertain))
                throw new InvariantViolation(
                        "T1",
                        "%s of %s has %d copies in %s; %s"
                                .formatted(position, source.topic(), count, target.topic(), group));
        }
    }
}
