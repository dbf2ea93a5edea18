package io.millrace.client.group;

import io.millrace.client.KafkaSession;
import io.millrace.client.group.GroupDescription.Member;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/// A group that reads a topic, or has offsets in it.
///
/// @param members    how many read the topic now
/// @param lag        where the group has offsets or members; empty without any, or if a leader does not respond
/// @param lagSeconds the age of the oldest message that the group has not read; empty if it is not known
public record TopicConsumer(ListedGroup group, long members, Optional<Long> lag, Optional<Long> lagSeconds) {

    /// Asks the coordinator of the group. Empty if the group has nothing to do with the topic.
    public static Optional<TopicConsumer> find(KafkaSession kafka, ListedGroup group, String topic)
            throws IOException, InterruptedException {
        var offsets =
                GroupOffsets.read(kafka, group.groupId(), group.groupType().equalsIgnoreCase("share"));
        var all = group.groupState().equals("Empty")
                ? List.<Member>of()
                : GroupDescription.of(kafka, group.groupId()).members();
        var lags = GroupLag.read(kafka, offsets, offsets.isShared() ? List.of() : all, topic::equals);
        long members = all.stream()
                .filter(member -> member.partitions().containsKey(topic))
                .count();
        if (lags.isEmpty() && members == 0) return Optional.empty();
        var lag = GroupLag.total(lags).filter(_ -> lags.stream().allMatch(each -> each.records() != null));
        var seconds = UnreadMessages.agesSeconds(kafka, lags).values().stream().max(Long::compare);
        return Optional.of(new TopicConsumer(group, members, lag, seconds));
    }
}
