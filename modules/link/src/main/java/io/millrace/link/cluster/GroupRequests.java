package io.millrace.link.cluster;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.link.connection.Call;
import io.millrace.model.Task;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.wire.ListedCoordinatorsField;
import io.millrace.wire.OwnOffsetField;
import io.millrace.wire.SkippedEndField;
import io.millrace.wire.operation.DeliveryCountsOperation;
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

    /// @param state     empty before Kafka 2.6
    /// @param isConnect whether its members are workers of Kafka Connect
    public record ListedGroup(String name, int coordinator, boolean isShareGroup, String state, boolean isConnect) {

        public ListedGroup(String name, int coordinator, boolean isShareGroup, String state) {
            this(name, coordinator, isShareGroup, state, false);
        }
    }

    private GroupRequests() {}

    /// The groups that one broker coordinates.
    public static Task<List<ListedGroup>> list(Brokers brokers, int node) {
        var call = Call.of(new ListGroupsRequestData(), 0, 5, ListGroupsResponseData.class);
        return brokers.send(node, call).then(response -> groupsIn(response, node));
    }

    public static Task<List<ListedGroup>> list(Brokers brokers) {
        return Task.flatCollect(brokers.nodes(), node -> list(brokers, node));
    }

    /// The same, for a step that is not repeated: fails if the groups of a coordinator are known to be missing.
    public static Task<List<ListedGroup>> listAll(Brokers brokers) {
        var call =
                new Call<>(ApiKeys.LIST_GROUPS, 0, 5, ListedCoordinatorsField::request, ListGroupsResponseData.class);
        var responses = new ArrayList<ListGroupsResponseData>();
        return Task.flatCollect(
                        brokers.nodes(),
                        node -> brokers.send(node, call)
                                .onSuccess(responses::add)
                                .then(response -> groupsIn(response, node)))
                .then(groups -> ListedCoordinatorsField.isAnyMissing(responses)
                        ? Task.failed("some groups have no coordinator")
                        : Task.of(groups));
    }

    private static Task<List<ListedGroup>> groupsIn(ListGroupsResponseData response, int node) {
        if (response.errorCode() != 0)
            return Task.failed(
                    "broker %d does not list its groups: %s".formatted(node, Errors.forCode(response.errorCode())));
        if (response.groups().size() > MAX_GROUPS)
            return Task.failed("broker %d has more than %d groups".formatted(node, MAX_GROUPS));
        return Task.of(response.groups().stream()
                .map(group -> new ListedGroup(
                        group.groupId(),
                        node,
                        group.groupType().equalsIgnoreCase("share"),
                        group.groupState(),
                        group.protocolType().equals("connect")))
                .sorted(Comparator.comparing(ListedGroup::name))
                .toList());
    }

    /// A group by its name; empty if it does not exist.
    public static Task<Optional<ListedGroup>> find(Brokers brokers, String name) {
        return locate(brokers, name, false)
                .then(located -> list(brokers, located.coordinator()).then(all -> {
                    var listed = all.stream()
                            .filter(group -> group.name().equals(name))
                            .findFirst();
                    if (listed.isPresent()) return Task.of(listed);
                    // a listing also lacks a group whose coordinator has just moved, or that the user may not see
                    return hasMembers(brokers, located)
                            .map(hasMembers -> Optional.of(located).filter(_ -> hasMembers));
                }));
    }

    /// A group by its name, without its state.
    public static Task<ListedGroup> locate(Brokers brokers, String name, boolean isShareGroup) {
        return brokers.coordinatorOf(name).map(node -> new ListedGroup(name, node, isShareGroup, ""));
    }

    public static Task<Boolean> hasMembers(Brokers brokers, String name) {
        return locate(brokers, name, false).then(group -> hasMembers(brokers, group));
    }

    public static Task<Boolean> hasMembers(Brokers brokers, ListedGroup group) {
        if (!group.state().isEmpty()) return Task.of(isActive(group));
        var request = new DescribeGroupsRequestData().setGroups(List.of(group.name()));
        var call = Call.of(request, 0, 5, DescribeGroupsResponseData.class);
        return brokers.send(group.coordinator(), call).then(response -> {
            for (var found : response.groups()) if (found.errorCode() != 0) return failed(group, found.errorCode());
            // DescribeGroups calls every group dead that is not a classic group.
            if (response.groups().stream().anyMatch(found -> found.groupState().equals("Dead")))
                return isListedAsActive(brokers, group);
            return Task.of(response.groups().stream()
                    .anyMatch(found -> !found.members().isEmpty()));
        });
    }

    private static Task<Boolean> isListedAsActive(Brokers brokers, ListedGroup group) {
        return list(brokers, group.coordinator())
                .map(all -> all.stream().anyMatch(listed -> listed.name().equals(group.name()) && isActive(listed)));
    }

    private static boolean isActive(ListedGroup group) {
        return !group.state().equalsIgnoreCase("Empty") && !group.state().equalsIgnoreCase("Dead");
    }

    /// All offsets of a group that is known by its name.
    public static Task<Map<TopicPartition, GroupOffset>> offsets(Brokers brokers, String name, boolean isShareGroup) {
        return locate(brokers, name, isShareGroup)
                .then(group -> offsets(brokers, group, _ -> true, false))
                .map(GroupOffset::byPartition);
    }

    /// The offsets of a group in some topics.
    ///
    /// @param mustBeStable whether to fail while an open transaction may change an offset. A share group at a
    ///                     Millrace cluster then tells its whole state
    public static Task<List<GroupOffset>> offsets(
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
        return brokers.send(group.coordinator(), call).then(response -> {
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
            return Task.of(offsets);
        });
    }

    private static Task<List<GroupOffset>> startOffsets(
            Brokers brokers, ListedGroup group, Predicate<String> topics, boolean withStates) {
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group.name())
                        .setTopics(null)));
        if (withStates) ShareStateField.request(request.groups().getFirst());
        var call = Call.of(request, 0, 0, DescribeShareGroupOffsetsResponseData.class);
        return brokers.send(group.coordinator(), call).then(response -> {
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
            return Task.of(offsets);
        });
    }

    /// Whether workers of a share group hold records of a partition. Only Millrace tells that.
    public static Task<Boolean> hasLockedRecords(Brokers brokers, String group, PartitionAddress partition) {
        var request = DELIVERY_COUNTS.requestFor(group, partition.topic(), List.of(partition.index()));
        var call = Call.of(request, 0, 0, DescribeShareGroupOffsetsResponseData.class);
        return brokers.send(partition.leader(), call)
                .then(response -> response.groups().getFirst().topics().stream()
                        .findFirst()
                        .flatMap(found ->
                                DeliveryCountsOperation.read(found.partitions().getFirst()))
                        .map(counts -> Task.of(counts.inFlight() > 0))
                        .orElseGet(() -> Task.failed(
                                "the leader of " + partition.name() + " does not count its locked records")));
    }

    private static boolean isAnswer(short code) {
        return code == 0 || code == Errors.GROUP_ID_NOT_FOUND.code();
    }

    private static <T> Task<T> failed(ListedGroup group, short code) {
        return Task.failed(
                switch (Errors.forCode(code)) {
                    case UNSTABLE_OFFSET_COMMIT -> "an open transaction has offsets of group " + group.name();
                    case GROUP_AUTHORIZATION_FAILED ->
                        "the link's user needs permission to describe group %s at the source, unless the link excludes it"
                                .formatted(group.name());
                    default -> "the coordinator of group %s answers %s".formatted(group.name(), Errors.forCode(code));
                });
    }
}
