package io.millrace.client.group;

import io.millrace.client.CoordinatorRequests;
import io.millrace.client.KafkaSession;
import io.millrace.client.group.ShareGroupRequests.Progress;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/// A group that reads a topic, or has offsets in it.
///
/// @param members    how many read the topic now
/// @param lag        in the partitions where the group has offsets; empty without any, or if a leader does not respond
/// @param lagSeconds the age of the oldest message that the group has not read; empty if it is not known
public record TopicConsumer(ListedGroup group, long members, Optional<Long> lag, Optional<Long> lagSeconds) {

    /// Asks the coordinator of the group. Empty if the group has nothing to do with the topic.
    public static Optional<TopicConsumer> find(KafkaSession kafka, ListedGroup group, String topic)
            throws IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(group.groupId());
        boolean isShared = group.groupType().equalsIgnoreCase("share");
        var progress = isShared
                ? new ShareGroupRequests(kafka, coordinator).progress()
                : Map.<String, Map<Integer, Progress>>of();
        var all = isShared ? ShareGroupRequests.offsets(progress) : coordinator.committed(kafka, Map.of(), false);
        var offsets = all.getOrDefault(topic, Map.of());
        long members = countMembers(kafka, group, topic);
        if (offsets.isEmpty() && members == 0) return Optional.empty();

        var lags = UnreadMessages.lags(kafka, topic, offsets).values();
        var known = isShared
                ? progress.getOrDefault(topic, Map.of()).values().stream()
                        .flatMap(each -> each.lag().stream())
                        .toList()
                : lags.stream()
                        .flatMap(each -> Optional.ofNullable(each.messages()).stream())
                        .toList();
        var lag = known.size() == offsets.size() ? known.stream().reduce(Long::sum) : Optional.<Long>empty();
        var seconds = lags.stream()
                .flatMap(each -> Optional.ofNullable(each.seconds()).stream())
                .max(Long::compare);
        return Optional.of(new TopicConsumer(group, members, lag, seconds));
    }

    private static long countMembers(KafkaSession kafka, ListedGroup group, String topic)
            throws IOException, InterruptedException {
        if (group.groupState().equals("Empty")) return 0;
        return GroupDescription.of(kafka, group.groupId()).members().stream()
                .filter(member -> member.partitions().containsKey(topic))
                .count();
    }
}
