package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.FetchOffsets;
import io.millrace.coordinator.group.state.GroupCommand.MemberEpoch;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.model.PartitionId;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides OffsetFetch requests. A group that does not exist has no offsets.
public final class OffsetFetchRules {

    private OffsetFetchRules() {}

    /// @param offered the partitions that begin at 0 unless an offset is committed
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, FetchOffsets fetch, Set<PartitionId> offered) {
        var reader = fetch.reader();
        var code = Errors.NONE;
        if (reader != null && group instanceof ConsumerGroup consumers) code = check(consumers, reader);
        if (reader != null && group instanceof StreamsGroup streams) code = check(streams, reader);
        if (code != Errors.NONE) return Decision.reply(fetch.token(), new Refused(code));
        var fetched = new ArrayList<FetchedOffset>();
        if (fetch.topics() != null) {
            for (var topic : fetch.topics()) {
                for (int partition : topic.partitions()) fetched.add(fetchedOffset(group, topic, partition, offered));
            }
        } else if (group != null) {
            group.offsets()
                    .forEach((topic, offsets) -> offsets.forEach((partition, offset) -> fetched.add(new FetchedOffset(
                            topic, partition, offset, group.offsets().isPending(topic, partition)))));
        }
        return Decision.reply(fetch.token(), new OffsetsFetched(fetched));
    }

    /// A member that will consume from these offsets must know its current epoch.
    private static Errors check(ConsumerGroup group, MemberEpoch reader) {
        var member = group.member(reader.memberId());
        if (member == null) return Errors.UNKNOWN_MEMBER_ID;
        if (reader.epoch() == member.currentAssignment().epoch()) return Errors.NONE;
        return member.isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
    }

    private static Errors check(StreamsGroup group, MemberEpoch reader) {
        var member = group.members().get(reader.memberId());
        if (member == null) return Errors.UNKNOWN_MEMBER_ID;
        return reader.epoch() == member.held().epoch() ? Errors.NONE : Errors.STALE_MEMBER_EPOCH;
    }

    /// A topic that was deleted and created again does not get the offsets of the old one.
    private static FetchedOffset fetchedOffset(
            @Nullable Group group, TopicPartitions topic, int partition, Set<PartitionId> offered) {
        var offset = group == null ? null : group.offsets().committed(topic.topic(), partition);
        boolean isSameTopic = offset != null && offset.mayBelongTo(topic.topicId());
        boolean isPending = group != null && group.offsets().isPending(topic.topic(), partition);
        return new FetchedOffset(
                topic.topic(), partition, isSameTopic ? offset : offer(topic, partition, offered), isPending);
    }

    private static @Nullable CommittedOffset offer(TopicPartitions topic, int partition, Set<PartitionId> offered) {
        return partition >= 0 && offered.contains(new PartitionId(topic.topicId(), partition))
                ? new CommittedOffset(0, -1, "", 0, -1, topic.topicId())
                : null;
    }
}
