package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Failure;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.tiering.cut.CommitSet;
import io.millrace.wire.EmptyRangeField;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.SkippedEndField;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/// Collects the offsets of all groups from their coordinators, for one backup.
///
/// Invariant: a group loses offsets of the previous backup only if its coordinator says that it has them no more.
/// A listing does not show which coordinators are missing in it, so it is not relied on for known groups.
final class GroupCollection {

    private static final int GROUPS_PER_REQUEST = 100;

    /// With the types of groups.
    static final int LIST_GROUPS_VERSION = 5;

    /// With the ids of topics.
    static final int OFFSET_FETCH_VERSION = 10;

    /// @param groups see [Backup#groups]
    /// @param stale  how many of them have the offsets of the previous backup
    record Result(List<GroupOffsets> groups, int stale) {}

    private record Destination(int node, boolean isShareGroup) {}

    private final ClusterClient cluster;
    private final Map<String, GroupOffsets> groups = new TreeMap<>();
    private final Set<String> answered = new HashSet<>();

    private GroupCollection(ClusterClient cluster, List<GroupOffsets> previous) {
        this.cluster = cluster;
        for (var group : previous) groups.put(group.group(), group);
    }

    /// @param previous the groups of the previous backup
    static Promise<Result> collect(ClusterClient cluster, List<GroupOffsets> previous) {
        var collection = new GroupCollection(cluster, previous);
        return collection
                .listGroups()
                .handle(_ -> collection.fetchOffsets())
                .result()
                .map(_ -> collection.result());
    }

    /// The offsets of some consumer groups, as far as their coordinators respond.
    static Promise<Map<String, List<CommitSet.Offset>>> fetch(ClusterClient cluster, Collection<String> names) {
        var collection = new GroupCollection(
                cluster,
                names.stream()
                        .map(name -> new GroupOffsets(name, false, List.of()))
                        .toList());
        return collection.fetchOffsets().result().map(_ -> {
            collection.groups.keySet().retainAll(collection.answered);
            return GroupOffsets.committed(collection.groups.values());
        });
    }

    /// The current offsets of these groups. Fails unless all their coordinators respond.
    static Task<List<GroupOffsets>> refresh(ClusterClient cluster, List<GroupOffsets> known) {
        var collection = new GroupCollection(cluster, known);
        return collection
                .fetchOffsets()
                .require(
                        _ -> collection.answered.size() == known.size(),
                        Failure.Kind.UNAVAILABLE,
                        "the coordinator of a group does not respond")
                .map(_ -> List.copyOf(collection.groups.values()));
    }

    private Result result() {
        var found = groups.values().stream()
                .filter(group -> !group.offsets().isEmpty())
                .toList();
        return new Result(found, (int) found.stream()
                .filter(group -> !answered.contains(group.group()))
                .count());
    }

    private Task<?> listGroups() {
        return Task.allOf(cluster.coordinators().stream().map(this::listGroups).toList());
    }

    private Task<?> listGroups(int node) {
        return cluster.ask(node, LIST_GROUPS_VERSION, new ListGroupsRequestData(), ListGroupsResponseData.class)
                .onSuccess(response -> {
                    for (var listed : response.groups()) {
                        boolean isShareGroup = listed.groupType().equalsIgnoreCase("share");
                        var known = groups.get(listed.groupId());
                        if (known == null || known.isShareGroup() != isShareGroup)
                            groups.put(listed.groupId(), new GroupOffsets(listed.groupId(), isShareGroup, List.of()));
                    }
                });
    }

    private Task<?> fetchOffsets() {
        var byDestination = new LinkedHashMap<Destination, List<String>>();
        for (var group : groups.values())
            cluster.coordinatorOf(group.group())
                    .ifPresent(node -> byDestination
                            .computeIfAbsent(new Destination(node, group.isShareGroup()), _ -> new ArrayList<>())
                            .add(group.group()));
        return Task.allOf(byDestination.entrySet().stream()
                .map(entry -> fetchOffsets(entry.getKey(), entry.getValue()))
                .toList());
    }

    /// One request after the other, until the node does not respond.
    private Task<?> fetchOffsets(Destination destination, List<String> names) {
        int node = destination.node();
        return Task.forEach(
                names.stream().gather(Gatherers.windowFixed(GROUPS_PER_REQUEST)).toList(),
                some -> destination.isShareGroup() ? fetchStartOffsets(node, some) : fetchCommittedOffsets(node, some));
    }

    private Task<?> fetchCommittedOffsets(int node, List<String> names) {
        var request = PrivateTag.DELETED_UNREAD.add(new OffsetFetchRequestData());
        for (var name : names)
            request.groups().add(new OffsetFetchRequestGroup().setGroupId(name).setTopics(null));
        return cluster.ask(node, OFFSET_FETCH_VERSION, request, OffsetFetchResponseData.class)
                .onSuccess(data -> data.groups().forEach(this::onCommittedOffsets));
    }

    private void onCommittedOffsets(OffsetFetchResponseGroup group) {
        if (!isAnswer(group.errorCode())) return;
        var offsets = new ArrayList<GroupOffsets.Entry>();
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.committedOffset() < 0) continue;
                var id = new PartitionId(topic.topicId(), partition.partitionIndex());
                long offset = EmptyRangeField.read(partition).resumeOffset(partition.committedOffset());
                offsets.add(new GroupOffsets.Entry(id, offset, Objects.requireNonNullElse(partition.metadata(), "")));
            }
        }
        answered.add(group.groupId());
        groups.put(group.groupId(), new GroupOffsets(group.groupId(), false, offsets));
    }

    private Task<?> fetchStartOffsets(int node, List<String> names) {
        var request = new DescribeShareGroupOffsetsRequestData();
        for (var name : names)
            request.groups()
                    .add(new DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(name)
                            .setTopics(null));
        if (cluster.image().level().includes(ClusterLevel.UNDO))
            request.groups().forEach(ShareStateField::request);
        return cluster.ask(node, 0, request, DescribeShareGroupOffsetsResponseData.class)
                .onSuccess(data -> data.groups().forEach(this::onStartOffsets));
    }

    /// A partition whose state cannot be read now has no start offset in the response.
    private void onStartOffsets(DescribeShareGroupOffsetsResponseGroup group) {
        var previous = groups.get(group.groupId());
        if (previous == null || !isAnswer(group.errorCode())) return;
        answered.add(group.groupId());
        var before = new HashMap<PartitionId, GroupOffsets.Entry>();
        for (var entry : previous.offsets()) before.put(entry.partition(), entry);
        var offsets = new ArrayList<GroupOffsets.Entry>();
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                var id = new PartitionId(topic.topicId(), partition.partitionIndex());
                var state = ShareStateField.read(partition);
                boolean isUnreadable = state == null && partition.errorCode() != Errors.NONE.code();
                if (isUnreadable && cluster.image().level().includes(ClusterLevel.UNDO))
                    answered.remove(group.groupId());
                var entry = before.get(id);
                if (partition.startOffset() >= 0 && !isUnreadable)
                    entry = state == null
                            ? new GroupOffsets.Entry(id, partition.startOffset(), "", SkippedEndField.read(partition))
                            : new GroupOffsets.Entry(id, state);
                if (entry != null) offsets.add(entry);
            }
        }
        groups.put(group.groupId(), new GroupOffsets(group.groupId(), true, offsets));
    }

    private static boolean isAnswer(short code) {
        return code == Errors.NONE.code() || code == Errors.GROUP_ID_NOT_FOUND.code();
    }
}
