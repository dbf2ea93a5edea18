package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.model.DeletedUnread;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the [DeletedUnread] of committed offsets.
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
                    .withLogStart(start.offset(), stored.offset(), start.deletedOnRequest(), seen.wallMs());
            if (!deleted.equals(stored.deleted()))
                records.add(new GroupRecord.OffsetCommitted(
                        group.id(), start.topic(), start.partition(), stored.with(deleted)));
        }
        return new Decision<>(records, List.of(new Effect.Reply<>(seen.token(), new GroupResponse.Done())));
    }

    /// What a new offset takes over from the offset that it replaces.
    static DeletedUnread afterCommit(@Nullable Group group, GroupCommand.OffsetToCommit next, boolean isReset) {
        var stored = group == null ? null : group.offsets().committed(next.topic(), next.partition());
        if (stored == null || !stored.mayBelongTo(next.topicId())) return DeletedUnread.NONE;
        var deleted = stored.deleted().afterCommit(stored.offset(), next.offset());
        return isReset ? deleted.afterReset() : deleted;
    }
}
