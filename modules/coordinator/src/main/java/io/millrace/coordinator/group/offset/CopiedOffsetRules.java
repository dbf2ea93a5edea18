package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.PartitionCode;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides the commits with which a link or a restore copies the offsets of a group. The group may have members
/// meanwhile, which read other topics.
///
/// Invariant: a copied offset never replaces an offset that was committed in this cluster, unless the commit
/// says so.
public final class CopiedOffsetRules {

    /// The result for a partition that keeps its own offset.
    public static final Errors KEPT = Errors.DUPLICATE_RESOURCE;

    /// An unchanged offset is written again after this time, so that it does not expire.
    private static final long REFRESH_MS = 60 * 60 * 1_000;

    private CopiedOffsetRules() {}

    static boolean isOfLink(CommitOffsets commit) {
        return commit.producer() == null
                && !commit.offsets().isEmpty()
                && commit.offsets().getFirst().leaderEpoch() <= CommittedOffset.COPIED;
    }

    /// @param group null if it does not exist
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, CommitOffsets commit, long nowMs) {
        if (group instanceof ShareGroup)
            return Decision.reply(commit.token(), new GroupResponse.Refused(Errors.GROUP_ID_NOT_FOUND));
        var records = new ArrayList<GroupRecord>();
        var codes = new ArrayList<PartitionCode>();
        for (var copy : commit.offsets()) {
            var metadata = Objects.requireNonNullElse(copy.metadata(), "");
            var keptMetadata = RecordSizeLimits.fits(metadata) ? metadata : "";
            int epoch = copy.leaderEpoch() == CommittedOffset.RESTORED ? -1 : CommittedOffset.COPIED;
            var offset = new CommittedOffset(copy.offset(), epoch, keptMetadata, nowMs, -1, copy.topicId());
            var stored = group == null ? null : group.offsets().committed(copy.topic(), copy.partition());
            // a mirror keeps its records at their offsets
            if (stored != null && copy.leaderEpoch() == CommittedOffset.COPIED && stored.mayBelongTo(copy.topicId()))
                offset = offset.with(stored.empty().afterCommit(stored.offset(), copy.offset()));
            boolean isKept = group != null && hasOwnOffset(group, copy) && !replacesOwn(group, copy);
            if (!isKept && !isCurrent(stored, offset))
                records.add(new OffsetCommitted(commit.group(), copy.topic(), copy.partition(), offset));
            codes.add(new PartitionCode(copy.topic(), copy.partition(), isKept ? KEPT : Errors.NONE));
        }
        return new Decision<>(records, List.of(new Effect.Reply<>(commit.token(), new GroupResponse.Committed(codes))));
    }

    private static boolean replacesOwn(Group group, OffsetToCommit copy) {
        if (copy.leaderEpoch() != CommittedOffset.MOVED_ON) return copy.leaderEpoch() != CommittedOffset.COPIED;
        return (group.isEmpty() || !group.isSubscribedTo(copy.topic()))
                && !group.offsets().isPending(copy.topic(), copy.partition());
    }

    private static boolean hasOwnOffset(Group group, OffsetToCommit copy) {
        var stored = group.offsets().committed(copy.topic(), copy.partition());
        return group.offsets().isPending(copy.topic(), copy.partition())
                || (stored != null
                        && stored.leaderEpoch() != CommittedOffset.COPIED
                        && stored.mayBelongTo(copy.topicId()));
    }

    private static boolean isCurrent(@Nullable CommittedOffset stored, CommittedOffset copy) {
        return stored != null
                && copy.commitTimeMs() - stored.commitTimeMs() < REFRESH_MS
                && stored.committedAt(copy.commitTimeMs()).equals(copy);
    }
}
