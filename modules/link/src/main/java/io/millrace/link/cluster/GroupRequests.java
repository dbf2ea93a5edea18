package io.millrace.link.cluster;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.link.connection.Call;
import io.millrace.link.connection.Reply;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.wire.DeliveryCountsField;
import io.millrace.wire.OwnOffsetField;
import io.millrace.wire.SkippedEndField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the coordinators of a cluster about their groups.
public final class GroupRequests {

    /// A source with more is not copied: each group takes a request in every round.
    private static final int MAX_GROUPS = 100_000;

    /// @param state empty before Kafka 2.6
    public record ListedGroup(String name, int coordinator, boolean isShareGroup, String state) {}

    private GroupRequests() {}

    /// The groups that one broker coordinates.
    public static Promise<Reply<List<ListedGroup>>> list(Brokers brokers, int node) {
        var call =
                new Call<>(ApiKeys.LIST_GROUPS, 0, 5, _ -> new ListGroupsRequestData(), ListGroupsResponseData.class);
        return Replies.then(brokers.send(node, call), response -> {
            if (response.errorCode() != 0)
                return Replies.failed(
                        "broker %d does not list its groups: %s".formatted(node, Errors.forCode(response.errorCode())));
            if (response.groups().size() > MAX_GROUPS)
                return Replies.failed("broker %d has more than %d groups".formatted(node, MAX_GROUPS));
            return Replies.answered(response.groups().stream()
                    .map(group -> new ListedGroup(
                            group.groupId(), node, group.groupType().equalsIgnoreCase("share"), group.groupState()))
                    .sorted(Comparator.comparing(ListedGroup::name))
                    .toList());
        });
    }

    public static Promise<Reply<List<ListedGroup>>> list(Brokers brokers) {
        return Replies.flatEach(brokers.nodes(), node -> list(brokers, node));
    }

    /// A group by its name; empty if it does not exist.
    public static Promise<Reply<Optional<ListedGroup>>> find(Brokers brokers, String name) {
        return Replies.then(
                locate(brokers, name, false),
                located -> Replies.then(list(brokers, located.coordinator()), all -> {
                    var listed = all.stream()
                            .filter(group -> group.name().equals(name))
                            .findFirst();
                    if (listed.isPresent()) return Replies.answered(listed);
                    // a listing also lacks a group whose coordinator has just moved, or that the user may not see
                    return Replies.map(
                            hasMembers(brokers, located),
                            hasMembers -> Optional.of(located).filter(_ -> hasMembers));
                }));
    }

    /// A group by its name, without its state.
    public static Promise<Reply<ListedGroup>> locate(Brokers brokers, String name, boolean isShareGroup) {
        return Replies.map(brokers.coordinatorOf(name), node -> new ListedGroup(name, node, isShareGroup, ""));
    }

    public static Promise<Reply<Boolean>> hasMembers(Brokers brokers, String name) {
        return Replies.then(locate(brokers, name, false), group -> hasMembers(brokers, group));
    }

    public static Promise<Reply<Boolean>> hasMembers(Brokers brokers, ListedGroup group) {
        if (!group.state().isEmpty()) return Replies.answered(isActive(group));
        var call = new Call<>(
                ApiKeys.DESCRIBE_GROUPS,
                0,
                5,
                _ -> new DescribeGroupsRequestData().setGroups(List.of(group.name())),
                DescribeGroupsResponseData.class);
        return Replies.then(brokers.send(group.coordinator(), call), response -> {
            for (var found : response.groups()) if (found.errorCode() != 0) return failed(group, found.errorCode());
            // DescribeGroups calls every group dead that is not a classic group.
            if (response.groups().stream().anyMatch(found -> found.groupState().equals("Dead")))
                return isListedAsActive(brokers, group);
            return Replies.answered(response.groups().stream()
                    .anyMatch(found -> !found.members().isEmpty()));
        });
    }

    private static Promise<Reply<Boolean>> isListedAsActive(Brokers brokers, ListedGroup group) {
        return Replies.map(
                list(brokers, group.coordinator()),
                all -> all.stream().anyMatch(listed -> listed.name().equals(group.name()) && isActive(listed)));
    }

    private static boolean isActive(ListedGroup group) {
        return !group.state().equalsIgnoreCase("Empty") && !group.state().equalsIgnoreCase("Dead");
    }

    /// All offsets of a group that is known by its name.
    public static Promise<Reply<Map<TopicPartition, GroupOffset>>> offsets(
            Brokers brokers, String name, boolean isShareGroup) {
        return Replies.map(
                Replies.then(locate(brokers, name, isShareGroup), group -> offsets(brokers, group, _ -> true, false)),
                GroupOffset::byPartition);
    }

    /// The offsets of a group in some topics.
    ///
    /// @param mustBeStable whether to fail while an open transaction may change an offset. A share group at a
    ///                     Millrace cluster then tells its whole state
    public static Promise<Reply<List<GroupOffset>>> offsets(
            Brokers brokers, ListedGroup group, Predicate<String> topics, boolean mustBeStable) {
        if (group.isShareGroup()) return startOffsets(brokers, group, topics, mustBeStable);
        var call = new Call<>(
                ApiKeys.OFFSET_FETCH,
                2,
                7,
                version -> OwnOffsetField.with(version >= OwnOffsetField.FIRST_VERSION, new OffsetFetchRequestData())
                        .setGroupId(group.name())
                        .setTopics(null)
                        .setRequireStable(mustBeStable && version >= 7),
                OffsetFetchResponseData.class);
        return Replies.then(brokers.send(group.coordinator(), call), response -> {
            if (!isAnswer(response.errorCode())) return failed(group, response.errorCode());
            var offsets = new ArrayList<GroupOffset>();
            for (var topic : response.topics()) {
                if (!topics.test(topic.name())) continue;
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() != 0) return failed(group, partition.errorCode());
                    if (partition.committedOffset() < 0) continue;
                    offsets.add(new GroupOffset(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            partition.committedOffset(),
                            Objects.requireNonNullElse(partition.metadata(), ""),
                            // nodes of older releases tell that only by the epoch, and only to their own cluster
                            brokers instanceof LocalCluster
                                    ? partition.committedLeaderEpoch() != CommittedOffset.COPIED
                                    : OwnOffsetField.isIn(partition),
                            0,
                            null));
                }
            }
            return Replies.answered(offsets);
        });
    }

    private static Promise<Reply<List<GroupOffset>>> startOffsets(
            Brokers brokers, ListedGroup group, Predicate<String> topics, boolean withStates) {
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group.name())
                        .setTopics(null)));
        if (withStates) ShareStateField.request(request.groups().getFirst());
        var call = new Call<>(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 0, _ -> request, DescribeShareGroupOffsetsResponseData.class);
        return Replies.then(brokers.send(group.coordinator(), call), response -> {
            var found = response.groups().getFirst();
            if (!isAnswer(found.errorCode())) return failed(group, found.errorCode());
            var offsets = new ArrayList<GroupOffset>();
            for (var topic : found.topics()) {
                if (!topics.test(topic.topicName())) continue;
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() != 0) return failed(group, partition.errorCode());
                    if (partition.startOffset() < 0) continue;
                    offsets.add(new GroupOffset(
                            new TopicPartition(topic.topicName(), partition.partitionIndex()),
                            partition.startOffset(),
                            "",
                            false,
                            SkippedEndField.read(partition),
                            ShareStateField.read(partition)));
                }
            }
            return Replies.answered(offsets);
        });
    }

    /// Whether workers of a share group hold records of a partition. Only Millrace tells that.
    public static Promise<Reply<Boolean>> hasLockedRecords(Brokers brokers, String group, PartitionAddress partition) {
        var topic = new DescribeShareGroupOffsetsRequestTopic()
                .setTopicName(partition.topic())
                .setPartitions(List.of(partition.index()));
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(topic))));
        DeliveryCountsField.request(request);
        var call = new Call<>(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 0, _ -> request, DescribeShareGroupOffsetsResponseData.class);
        return Replies.then(
                brokers.send(partition.leader(), call),
                response -> response.groups().getFirst().topics().stream()
                        .findFirst()
                        .flatMap(found ->
                                DeliveryCountsField.read(found.partitions().getFirst()))
                        .map(counts -> Replies.answered(counts.inFlight() > 0))
                        .orElseGet(() -> Replies.failed(
                                "the leader of " + partition.name() + " does not count its locked records")));
    }

    private static boolean isAnswer(short code) {
        return code == 0 || code == Errors.GROUP_ID_NOT_FOUND.code();
    }

    private static <T> Promise<Reply<T>> failed(ListedGroup group, short code) {
        return Replies.failed(
                switch (Errors.forCode(code)) {
                    case UNSTABLE_OFFSET_COMMIT -> "an open transaction has offsets of group " + group.name();
                    case GROUP_AUTHORIZATION_FAILED ->
                        "the link's user needs permission to describe group %s at the source, unless the link excludes it"
                                .formatted(group.name());
                    default -> "the coordinator of group %s answers %s".formatted(group.name(), Errors.forCode(code));
                });
    }
}
