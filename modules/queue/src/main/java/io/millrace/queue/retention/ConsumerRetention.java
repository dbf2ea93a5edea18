package io.millrace.queue.retention;

import static io.millrace.queue.retention.GroupPositionsOperation.GROUP_POSITIONS;

import io.millrace.config.TopicSettings;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.queue.retention.ConsumedTopic.Slowest;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the records that all groups of `retention.consumers` have consumed.
///
/// Every [#INTERVAL_NS], the node asks the group coordinators how far the groups are in the partitions that it
/// leads. A coordinator answers only with what is committed, and not while another may have replaced it. So
/// after a failover the next coordinator knows of everything because of which records were deleted. Without an
/// answer, nothing is deleted.
///
/// One instance for the node. It works on the loop of the first shard, and ends its rounds while no topic has the
/// setting.
public final class ConsumerRetention {

    private static final long INTERVAL_NS = 2_000_000_000L;

    /// Later answers are not used: a group that was reset meanwhile needs the records that it can still read.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int LIST_GROUPS = 5;

    /// Its requests must not delay others of the same clients.
    private static final int CHANNEL = 1;

    private static final int MAX_PARTITIONS_PER_ITERATION = 5;
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerRetention.class);

    /// What to do with one partition.
    ///
    /// @param slowest [Slowest.Unknown] also on followers
    private record Task(ConsumedTopic topic, PartitionId id, Slowest slowest) {}

    private final int nodeId;
    private final Shards shards;
    private final Shard shard;
    private final BrokerClients clients;
    private final HeldRecordGauges gauges;

    /// The nodes whose last answer was invalid, which is logged once.
    private final Set<Integer> invalidNodes = new TreeSet<>();

    private boolean isActive;
    private boolean isClosed;

    /// @param clients of the loop of the first shard
    public ConsumerRetention(int nodeId, Shards shards, BrokerClients clients, Metrics metrics) {
        this.nodeId = nodeId;
        this.shards = shards;
        this.shard = shards.all().getFirst();
        this.clients = clients;
        this.gauges = new HeldRecordGauges(metrics);
    }

    /// Called on the loop of each shard after it has applied a new metadata image.
    public void onMetadataUpdate(Shard updated) {
        if (updated != shard || isActive || isClosed) return;
        // the round looks for such topics, so that not every image has all topics searched
        isActive = true;
        scheduleRound();
    }

    /// Called on the loop of each shard when the node shuts down.
    public void close(Shard closed) {
        if (closed != shard) return;
        isClosed = true;
        gauges.update(Map.of());
    }

    private void scheduleRound() {
        shard.loop().schedule(INTERVAL_NS, this::startRound);
    }

    private void startRound() {
        if (isClosed) return;
        var topics = ConsumedTopic.find(shard.image(), nodeId);
        isActive = !topics.isEmpty();
        if (!isActive) {
            gauges.update(Map.of());
            return;
        }
        // the slowest group may not be back yet
        if (shard.image().remoteLogs().isRestoring()) {
            scheduleRound();
            return;
        }
        var coordinators = shard.image()
                .topic(TopicNameRules.CONSUMER_OFFSETS)
                .map(offsets -> offsets.partitions())
                .orElse(List.of());
        var queries = topics.stream().flatMap(topic -> topic.queries().stream()).toList();
        askCoordinators(coordinators, queries)
                .flatMap(positions -> runTasks(tasks(topics, coordinators.size(), positions)))
                .thenAccept(held -> {
                    if (isClosed) return;
                    gauges.update(withNamedGroups(topics, held));
                    scheduleRound();
                });
    }

    private Promise<GroupPositions> askCoordinators(List<PartitionState> coordinators, List<PositionQuery> queries) {
        var nodes = new TreeSet<Integer>();
        if (!queries.isEmpty()) for (var state : coordinators) if (state.hasLeader()) nodes.add(state.leader());
        var answers = nodes.stream()
                .map(node -> clients.send(node, CHANNEL, ApiKeys.LIST_GROUPS, LIST_GROUPS, request(queries), TIMEOUT)
                        .map(outcome -> answer(node, outcome, queries.size())))
                .toList();
        return Promise.allOf(answers).map(all -> {
            var positions = GroupPositions.none(queries.size());
            all.forEach(positions::add);
            return positions;
        });
    }

    /// A leader of an older release would make a consumer of a view reset its position at deleted hidden records.
    private ListGroupsRequestData request(List<PositionQuery> queries) {
        boolean skipsHidden = shard.image().level().includes(ClusterLevel.PAUSED_FETCHES);
        return GROUP_POSITIONS.request(new GroupPositionsOperation.Question(queries, skipsHidden));
    }

    /// A node that does not respond has not answered for any of its coordinators.
    private GroupPositions answer(int node, Outcome outcome, int queries) {
        var none = GroupPositions.none(queries);
        if (!(outcome instanceof Outcome.Response(ListGroupsResponseData response))) return none;
        try {
            GROUP_POSITIONS.readResponse(response).ifPresent(none::add);
            invalidNodes.remove(node);
            return none;
        } catch (IllegalArgumentException e) {
            if (invalidNodes.add(node))
                LOG.warn("node {} has sent invalid positions of groups: {}", node, e.getMessage());
            return GroupPositions.none(queries);
        }
    }

    /// The tasks for each shard.
    private Map<Shard, List<Task>> tasks(List<ConsumedTopic> topics, int coordinators, GroupPositions positions) {
        var byOwner = new LinkedHashMap<Shard, List<Task>>();
        int firstQuery = 0;
        for (var topic : topics) {
            int endQuery = firstQuery + topic.queries().size();
            var found = positions.slowest().subList(firstQuery, endQuery);
            firstQuery = endQuery;
            for (int partition : topic.led())
                add(byOwner, topic, partition, topic.slowest(partition, coordinators, positions.coordinators(), found));
            for (int partition : topic.followed()) add(byOwner, topic, partition, new Slowest.Unknown());
        }
        return byOwner;
    }

    private void add(Map<Shard, List<Task>> byOwner, ConsumedTopic topic, int partition, Slowest slowest) {
        var id = new PartitionId(topic.topic().id(), partition);
        byOwner.computeIfAbsent(shards.owner(id.topicId(), partition), _ -> new ArrayList<>())
                .add(new Task(topic, id, slowest));
    }

    /// Runs the tasks on their loops. Returns the records that are kept, by topic and group.
    private Promise<Map<HeldRecordGauges.Key, Long>> runTasks(Map<Shard, List<Task>> byOwner) {
        var results = new ArrayList<Promise<Map<HeldRecordGauges.Key, Long>>>();
        byOwner.forEach((owner, tasks) -> results.add(shards.call(
                owner,
                shard,
                target -> {
                    var held = new Promise<Map<HeldRecordGauges.Key, Long>>();
                    runNext(target, new ArrayDeque<>(tasks), new TreeMap<>(), held);
                    return held;
                },
                Map::<HeldRecordGauges.Key, Long>of)));
        return Promise.allOf(results).map(maps -> {
            var all = new TreeMap<HeldRecordGauges.Key, Long>();
            for (var held : maps) held.forEach((key, records) -> all.merge(key, records, Long::sum));
            return all;
        });
    }

    /// Runs some of the tasks in each iteration of the loop, so that requests are served in between.
    private static void runNext(
            Shard owner,
            ArrayDeque<Task> tasks,
            Map<HeldRecordGauges.Key, Long> held,
            Promise<Map<HeldRecordGauges.Key, Long>> result) {
        for (int i = 0; i < MAX_PARTITIONS_PER_ITERATION && !tasks.isEmpty(); i++) run(owner, tasks.remove(), held);
        if (tasks.isEmpty()) result.complete(held);
        else Shards.execute(owner, () -> runNext(owner, tasks, held, result));
    }

    private static void run(Shard owner, Task task, Map<HeldRecordGauges.Key, Long> held) {
        var partition = owner.partitionIfOpen(task.id().topicId(), task.id().index());
        if (partition == null) return;
        var consumed = partition.deletions().consumed();
        if (task.slowest() instanceof Slowest.Known(var position))
            consumed.delete(task.topic().consumers(), position);
        consumed.deleteSegments();
        consumed.held()
                .ifPresent(records -> held.merge(
                        new HeldRecordGauges.Key(partition.topic(), records.group()), records.count(), Long::sum));
    }

    /// Groups that are named in a setting have a gauge even when they keep nothing.
    private static Map<HeldRecordGauges.Key, Long> withNamedGroups(
            List<ConsumedTopic> topics, Map<HeldRecordGauges.Key, Long> held) {
        var all = new TreeMap<>(held);
        for (var topic : topics)
            if (!topic.led().isEmpty())
                for (var group : topic.consumers())
                    if (!group.equals(TopicSettings.ALL_CONSUMERS))
                        all.putIfAbsent(new HeldRecordGauges.Key(topic.topic().name(), group), 0L);
        return all;
    }
}
