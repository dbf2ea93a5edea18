package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the [DeletedUnread] and the [EmptyRange] of committed offsets.
///
/// Invariant: an offset is compared only with a log start that was read earlier. So records that are deleted after
/// their commit never count.
public final class DeletedUnreadRules {
    private DeletedUnreadRules() {}

    /// @param group null if it does not exist
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, GroupCommand.LogStartsSeen seen) {
        if (group == null) return Decision.reply(seen.token(), new GroupResponse.Done());
        var records = new ArrayList<GroupRecord>();
        for (var start : seen.starts()) {
            var stored = group.offsets().committed(start.topic(), start.partition());
            // a copied offset trails its group at the source
            if (stored == null || stored.leaderEpoch() == CommittedOffset.COPIED) continue;
            // a new record would supersede the offset of an open transaction
            if (group.offsets().isPending(start.topic(), start.partition())) continue;
            var deleted = stored.deleted()
                    .withLogStart(start.offset(), stored.firstUnread(), start.deletedOnRequest(), seen.wallMs());
            var updated = stored.with(deleted).with(stored.empty().withLogStart(start.offset(), stored.offset()));
            if (!updated.equals(stored))
                records.add(new GroupRecord.OffsetCommitted(group.id(), start.topic(), start.partition(), updated));
        }
        return new Decision<>(records, List.of(new Effect.Reply<>(seen.token(), new GroupResponse.Done())));
    }

    /// @param group null if it does not exist
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, GroupCommand.EmptyRangeFound found) {
        var stored = group == null
                        || group.offsets()
                                .isPending(found.topic(), found.partition().index())
                ? null
                : group.offsets().committed(found.topic(), found.partition().index());
        if (stored == null || !isCurrent(found, stored)) return Decision.reply(found.token(), new GroupResponse.Done());
        // the group has gone past what it has lost before the range
        var deleted =
                stored.deleted().afterCommit(stored.firstUnread(), found.range().first());
        var record = new GroupRecord.OffsetCommitted(
                found.group(),
                found.topic(),
                found.partition().index(),
                stored.with(deleted).with(found.range()));
        return new Decision<>(List.of(record), List.of(new Effect.Reply<>(found.token(), new GroupResponse.Done())));
    }

    /// A range must not cover up a loss that was noticed during its scan.
    private static boolean isCurrent(GroupCommand.EmptyRangeFound found, CommittedOffset stored) {
        return stored.offset() == found.committed()
                && stored.mayBelongTo(found.partition().topicId())
                && found.range().end() > stored.firstUnread()
                && (found.range().first() <= stored.firstUnread()
                        || found.range().first() >= stored.deleted().logStart());
    }

    /// A new offset, with what it takes over from the offset that it replaces.
    static CommittedOffset afterCommit(@Nullable CommittedOffset stored, CommittedOffset next, boolean isReset) {
        if (stored == null || !stored.mayBelongTo(next.topicId())) return next;
        var deleted = stored.deleted().afterCommit(stored.firstUnread(), next.offset());
        return next.with(isReset ? deleted.afterReset() : deleted)
                .with(stored.empty().afterCommit(stored.offset(), next.offset()));
    }
}
