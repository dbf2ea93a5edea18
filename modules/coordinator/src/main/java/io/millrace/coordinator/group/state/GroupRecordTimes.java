package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.ConsumerGroupMember.ResolvedRegex;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RegularExpression;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMetadata;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetPending;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMetadata;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetEpochSet;
import java.util.function.LongUnaryOperator;

/// Converts the times in the records of groups from one clock to another.
public final class GroupRecordTimes {

    private GroupRecordTimes() {}

    /// The same record with the converted time. Records without a time are returned as they are.
    ///
    /// @param convert converts the time of the record. An expiration time keeps its distance from it.
    public static GroupRecord convert(GroupRecord record, LongUnaryOperator convert) {
        return switch (record) {
            case OffsetCommitted committed -> convert(committed, convert);
            case OffsetPending(var committed, var producer) -> new OffsetPending(convert(committed, convert), producer);
            case GroupStored stored
            when stored.stateSinceMs() >= 0 ->
                new GroupStored(
                        stored.group(),
                        stored.protocolType(),
                        stored.generation(),
                        stored.protocol(),
                        stored.leader(),
                        convert.applyAsLong(stored.stateSinceMs()),
                        stored.members());
            case TargetAssignmentMetadata(var group, Assignment(int epoch, long timeMs))
            when timeMs > 0 -> new TargetAssignmentMetadata(group, new Assignment(epoch, convert.applyAsLong(timeMs)));
            case ShareGroupTargetAssignmentMetadata(var group, Assignment(int epoch, long timeMs))
            when timeMs > 0 ->
                new ShareGroupTargetAssignmentMetadata(group, new Assignment(epoch, convert.applyAsLong(timeMs)));
            case TargetEpochSet(var group, Assignment(int epoch, long timeMs))
            when timeMs > 0 -> new TargetEpochSet(group, new Assignment(epoch, convert.applyAsLong(timeMs)));
            case RegularExpression(var group, var regex, ResolvedRegex(var topics, long version, long timeMs)) ->
                new RegularExpression(group, regex, new ResolvedRegex(topics, version, convert.applyAsLong(timeMs)));
            default -> record;
        };
    }

    private static OffsetCommitted convert(OffsetCommitted committed, LongUnaryOperator convert) {
        var offset = committed.offset();
        var converted = offset.committedAt(convert.applyAsLong(offset.commitTimeMs()));
        return new OffsetCommitted(committed.group(), committed.topic(), committed.partition(), converted);
    }
}
