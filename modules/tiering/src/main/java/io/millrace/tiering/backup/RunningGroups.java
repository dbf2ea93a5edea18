package io.millrace.tiering.backup;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.metadata.image.Topic;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.request.coordinator.RejoinField;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.PrivateTag;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The groups that have members while their topic is deleted or restored. Belongs to the first event loop.
public final class RunningGroups {

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /// Members that take longer to join again are removed from their group.
    private static final long REJOIN_NS = TimeUnit.SECONDS.toNanos(15);

    private static final int GROUPS_AT_A_TIME = 256;

    /// A consumer that has read everything may commit its last record instead of the next, and no marker.
    private static final int MAX_IDLE_LAG = 2;

    /// @param topic a topic or a view
    /// @param group without offsets
    public record Reader(Topic topic, GroupOffsets group) {}

    private final StoreAccess access;
    private final ClusterClient cluster;

    RunningGroups(StoreAccess access, ClusterClient cluster) {
        this.access = access;
        this.cluster = cluster;
    }

    /// The groups with members that read these topics or their views, as far as their coordinators respond.
    public Task<List<Reader>> find(List<Uuid> topics) {
        var image = cluster.image();
        var readable = image.readableTopics().stream()
                .filter(topic -> topics.contains(image.sourceId(topic.id())))
                .toList();
        var readers = new ArrayList<Reader>();
        return Task.collect(
                        cluster.coordinators(),
                        node -> Task.forEach(
                                readable, topic -> find(node, topic).map(readers::addAll)))
                .handle(_ -> Task.of(readers));
    }

    private Task<List<Reader>> find(int node, Topic topic) {
        var request =
                PrivateTag.READERS_OF.add(topic.name().getBytes(StandardCharsets.UTF_8), new ListGroupsRequestData());
        return cluster.ask(node, GroupCollection.LIST_GROUPS_VERSION, request, ListGroupsResponseData.class)
                .map(response -> response.groups().stream()
                        .filter(group -> !group.groupState().equals("Empty"))
                        .map(group -> new Reader(
                                topic,
                                new GroupOffsets(
                                        group.groupId(), group.groupType().equalsIgnoreCase("share"), List.of())))
                        .toList());
    }

    /// Waits until the readers have committed all records of `logs`, but no longer than `limit`. A consumer that
    /// has got no records for a commit interval has nothing to commit, unless it is working through a backlog.
    Task<?> awaitCommits(List<Reader> readers, Map<PartitionId, OffsetRange> logs, Duration limit) {
        var image = cluster.image();
        var idle = new HashSet<PartitionId>();
        var searches = readers.stream()
                .map(reader -> image.sourceId(reader.topic().id()))
                .distinct()
                .flatMap(id -> image.topic(id).stream())
                .map(topic -> IdlePartitions.find(cluster, topic, TopicSaving.COMMIT_WAIT)
                        .onSuccess(idle::addAll))
                .toList();
        // the answers only end the wait early, so they may come later, or never
        return access.within(Duration.ofNanos(POLL_NS), Task.allOf(searches))
                .handle(_ -> awaitCommits(readers, logs, idle, limit));
    }

    private Task<?> awaitCommits(
            List<Reader> readers, Map<PartitionId, OffsetRange> logs, Set<PartitionId> idle, Duration limit) {
        long startNs = access.nowNs();
        return Task.forEach(
                readers,
                reader -> Task.repeat(() -> access.nowNs() - startNs >= limit.toNanos()
                        ? Task.of(false)
                        : refresh(List.of(reader.group()))
                                .orElse(_ -> List.of(reader.group()))
                                .then(groups -> hasFinished(reader.topic(), groups.getFirst(), logs, idle)
                                        ? Task.of(false)
                                        : access.after(POLL_NS).asTask())));
    }

    private boolean hasFinished(
            Topic topic, GroupOffsets group, Map<PartitionId, OffsetRange> logs, Set<PartitionId> idle) {
        var offsets = new HashMap<PartitionId, Long>();
        for (var entry : group.offsets()) offsets.put(entry.partition(), entry.offset());
        return IntStream.range(0, topic.partitions().size()).allMatch(index -> {
            var source = new PartitionId(cluster.image().sourceId(topic.id()), index);
            var log = logs.get(source);
            long offset = offsets.getOrDefault(new PartitionId(topic.id(), index), -1L);
            if (log == null || log.count() == 0 || offset >= log.end()) return true;
            // the lag in a view counts hidden records
            boolean hasBacklog = offset >= 0
                    && log.end() - offset > MAX_IDLE_LAG
                    && source.topicId().equals(topic.id());
            return idle.contains(source) && !hasBacklog && !group.isShareGroup();
        });
    }

    /// See [GroupCollection#refresh].
    public Task<List<GroupOffsets>> refresh(List<GroupOffsets> groups) {
        return GroupCollection.refresh(cluster, groups);
    }

    /// The deleted records that a consumer group is known to have gone past, by partition.
    public Task<Map<PartitionId, List<OffsetRange>>> findSkipped(String group) {
        var request = PrivateTag.DELETED_UNREAD.add(new OffsetFetchRequestData()
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null))));
        return askCoordinator(group, GroupCollection.OFFSET_FETCH_VERSION, request, OffsetFetchResponseData.class)
                .map(response -> {
                    var skipped = new LinkedHashMap<PartitionId, List<OffsetRange>>();
                    for (var topic : response.groups().getFirst().topics())
                        for (var partition : topic.partitions())
                            DeletedUnreadField.read(partition)
                                    .ifPresent(deleted -> skipped.put(
                                            new PartitionId(topic.topicId(), partition.partitionIndex()),
                                            deleted.ranges()));
                    return skipped;
                });
    }

    private <R extends ApiMessage> Task<R> askCoordinator(
            String group, int version, ApiMessage request, Class<R> type) {
        return cluster.coordinatorOf(group)
                .map(node -> cluster.ask(node, version, request, type))
                .orElse(Task.failed("group %s has no coordinator".formatted(group)));
    }

    /// Makes the members of consumer groups drop their positions in a topic that is being restored.
    public Task<?> rejoin(List<String> groups, Uuid topic) {
        return Task.forEachConcurrently(
                groups,
                GROUPS_AT_A_TIME,
                group -> rejoin(
                        new GroupCommand.Rejoin(0, group, topic, GroupCommand.Rejoin.Step.BEGIN, 0), access.nowNs()));
    }

    /// Removed members that do not return in time have stopped, or have noticed their removal.
    private Task<?> rejoin(GroupCommand.Rejoin command, long startNs) {
        var asked = askCoordinator(
                command.group(), RejoinField.VERSION, RejoinField.request(command), HeartbeatResponseData.class);
        return asked.orElse(_ -> new HeartbeatResponseData().setErrorCode(Errors.NOT_COORDINATOR.code()))
                .then(response -> {
                    var code = Errors.forCode(response.errorCode());
                    long waitedNs = access.nowNs() - startNs;
                    if (code == Errors.NONE || (command.removed() > 0 && waitedNs >= REJOIN_NS)) return Task.done();
                    if (waitedNs >= 2 * REJOIN_NS)
                        return Task.failed(
                                "the coordinator of group %s answers with %s".formatted(command.group(), code));

                    // another coordinator does not know that a rebalance has begun
                    var step = code == Errors.REBALANCE_IN_PROGRESS
                            ? GroupCommand.Rejoin.Step.CHECK
                            : GroupCommand.Rejoin.Step.BEGIN;
                    int removed = RejoinField.removed(response);
                    var next = new GroupCommand.Rejoin(
                            0,
                            command.group(),
                            command.topic(),
                            waitedNs < REJOIN_NS ? step : GroupCommand.Rejoin.Step.FORCE,
                            command.removed() + removed);
                    return access.after(POLL_NS).then(_ -> rejoin(next, removed > 0 ? access.nowNs() : startNs));
                });
    }
}
