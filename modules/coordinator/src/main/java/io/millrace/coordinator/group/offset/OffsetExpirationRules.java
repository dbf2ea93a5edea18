package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.ExpireOffsets;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.OffsetDeleted;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Deletes offsets whose retention time is over, and groups without members and offsets. Offsets that an open
/// transaction may change are kept.
///
/// A scan covers all groups in batches, so that no command blocks the event loop for long.
public final class OffsetExpirationRules {

    private static final int MAX_GROUPS_PER_BATCH = 128;
    private static final int MAX_RECORDS_PER_BATCH = 1_024;
    private static final long BATCH_INTERVAL_MS = 1;

    private OffsetExpirationRules() {}

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            Map<String, Group> groups, ExpireOffsets expire, long nowMs, GroupCoordinatorConfig config) {
        var ids = expire.groups() == null ? List.copyOf(groups.keySet()) : expire.groups();
        var records = new ArrayList<GroupRecord>();
        int index = expire.nextIndex();
        while (index < ids.size()
                && index - expire.nextIndex() < MAX_GROUPS_PER_BATCH
                && records.size() < MAX_RECORDS_PER_BATCH) {
            var group = groups.get(ids.get(index++));
            if (group != null) expire(group, nowMs, config, records);
        }
        var nextTimer = index < ids.size()
                ? new SetTimer<GroupCommand, GroupResponse>(
                        TimerKeys.EXPIRY, BATCH_INTERVAL_MS, new ExpireOffsets(ids, index))
                : nextScan(config);
        return new Decision<>(records, List.of(nextTimer));
    }

    public static SetTimer<GroupCommand, GroupResponse> nextScan(GroupCoordinatorConfig config) {
        return new SetTimer<>(TimerKeys.EXPIRY, config.retention().checkEveryMs(), new ExpireOffsets(null, 0));
    }

    private static void expire(Group group, long nowMs, GroupCoordinatorConfig config, List<GroupRecord> records) {
        int recordsBefore = records.size();
        int offsetCount = 0;
        for (var topic : group.offsets().committedTopics()) {
            boolean isSubscribed = group.isSubscribedTo(topic);
            for (var partition : group.offsets().ofTopic(topic).entrySet()) {
                offsetCount++;
                boolean isKept = isSubscribed
                        || group.offsets().isPending(topic, partition.getKey())
                        || !isExpired(group, partition.getValue(), nowMs, config);
                if (isKept) continue;
                records.add(new OffsetDeleted(group.id(), topic, partition.getKey()));
            }
        }
        boolean isEverythingExpired = records.size() - recordsBefore == offsetCount
                && !group.offsets().hasPending();
        if (isEverythingExpired && group.isDeletable()) records.addAll(group.deletionRecords());
    }

    private static boolean isExpired(Group group, CommittedOffset offset, long nowMs, GroupCoordinatorConfig config) {
        var unusedSince = group.unusedSince(offset);
        if (unusedSince.isEmpty()) return false;
        if (offset.expireTimeMs() >= 0) return nowMs >= offset.expireTimeMs();
        return nowMs - unusedSince.getAsLong() >= config.retention().offsetsMs();
    }
}
