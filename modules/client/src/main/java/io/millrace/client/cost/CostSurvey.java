package io.millrace.client.cost;

import static io.millrace.client.LimitedSender.ifAnswered;
import static io.millrace.wire.operation.UndoObstacleOperation.UNDO_OBSTACLE;

import io.millrace.client.Call;
import io.millrace.client.LimitedSender;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Cost.Kind;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.config.TopicSettings;
import io.millrace.model.ByteSizeText;
import io.millrace.wire.operation.UndoObstacleOperation.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/// Counts what a plan costs. It collects the effects of all steps first, so that one request serves many topics.
public final class CostSurvey {

    /// What is not counted by then is unknown.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// Counting delayed records takes a request for each topic. In a plan that deletes more topics, it leaves out
    /// those with `delivery.delay=off`.
    private static final int MAX_TOPICS_WITHOUT_DELAY = 20;

    private final RequestSender kafka;
    private final SurveyedTopics topics;
    private final List<Cost> costs = new ArrayList<>();
    private final Set<String> usedTopics = new TreeSet<>();
    private final Set<String> deletedTopics = new TreeSet<>();
    private final Set<String> grownTopics = new TreeSet<>();
    private final Set<String> newQueues = new TreeSet<>();
    private final Set<String> purgedOfDelayed = new TreeSet<>();
    private final Map<Cutoff, List<String>> cutoffs = new LinkedHashMap<>();
    private final List<Effect.SettingsChanged> changes = new ArrayList<>();
    private final List<Effect.OffsetsMoved> moves = new ArrayList<>();

    /// By topic.
    private final Map<String, Set<String>> removedConsumers = new TreeMap<>();

    /// In bytes, by the prefix of the topics.
    private final Map<String, Long> diskLimits = new TreeMap<>();

    /// By group.
    private final Map<String, Predicate<TopicPartition>> deletedOffsets = new TreeMap<>();

    private CostSurvey(RequestSender kafka) {
        this.kafka = kafka;
        this.topics = new SurveyedTopics(kafka);
    }

    /// Never fails: what the cluster does not tell in time is unknown. Call it once for the whole plan.
    public static Costs of(RequestSender kafka, Plan plan) throws InterruptedException {
        var survey = new CostSurvey(new LimitedSender(kafka, TIMEOUT));
        for (var step : plan.steps()) step.effects().forEach(survey::collect);
        return survey.count();
    }

    private void collect(Effect effect) {
        switch (effect) {
            case Effect.TopicDeleted(var topic) -> deletedTopics.add(topic);
            case Effect.RecordsDeleted(var topic, var before) -> addCutoff(topic, new Cutoff.Before(before));
            case Effect.DelayedRecordsDeleted(var topic) -> purgedOfDelayed.add(topic);
            case Effect.SettingsChanged change -> changes.add(change);
            case Effect.OffsetsMoved move -> moves.add(move);
            case Effect.OffsetsDeleted(var group, var partitions) ->
                deletedOffsets.merge(group, partitions::contains, Predicate::or);
            case Effect.QueueCreated(var group) -> newQueues.add(group);
            case Effect.ConsumerRemoved(var topic, var queue) ->
                removedConsumers.computeIfAbsent(topic, _ -> new TreeSet<>()).add(queue);
            case Effect.GroupDeleted(var group) ->
                deletedOffsets.put(group, each -> !deletedTopics.contains(each.topic()));
            case Effect.GrownInOrder(var topic) -> grownTopics.add(topic);
            case Effect.DiskLimited(var prefix, long bytes) -> diskLimits.put(prefix, bytes);
            case Effect.Known(var cost) -> costs.add(cost);
        }
    }

    private void addCutoff(String topic, Cutoff cutoff) {
        usedTopics.add(topic);
        cutoffs.computeIfAbsent(cutoff, _ -> new ArrayList<>()).add(topic);
    }

    private Costs count() throws InterruptedException {
        usedTopics.addAll(deletedTopics);
        usedTopics.addAll(purgedOfDelayed);
        usedTopics.addAll(removedConsumers.keySet());
        usedTopics.addAll(changed(ConfigResource.Type.TOPIC));
        topics.describe(
                usedTopics,
                changes.stream()
                        .flatMap(change -> change.changes().keySet().stream())
                        .toList());
        // the settings of a new or deleted queue are of no interest
        changes.removeIf(change -> change.resource().type() == ConfigResource.Type.GROUP
                && (newQueues.contains(change.resource().name())
                        || deletedOffsets.containsKey(change.resource().name())));
        new SettingCosts(kafka, topics, costs, this::addCutoff).addAll(changes);
        removedConsumers.forEach(this::addRemovedConsumers);
        for (var topic : deletedTopics) if (!topics.isView(topic)) addCutoff(topic, Cutoff.Before.END);
        countRecords();
        countDelayedRecords();
        addMissingUndo();
        addStoppedProducers();
        costs.addAll(OrderLimits.of(kafka, grownTopics));
        for (var topic : grownTopics) addStayingRecords(topic);
        costs.addAll(ActiveClients.of(
                kafka, usedTopics, changed(ConfigResource.Type.GROUP), deletedTopics, new Costs(costs).hasLoss()));
        return new Costs(costs);
    }

    /// The records go that only these queues have kept.
    private void addRemovedConsumers(String topic, Set<String> queues) {
        var awaited = topics.rules(topic).list(TopicSettings.RETENTION_CONSUMERS);
        awaited.removeAll(queues);
        if (!awaited.isEmpty() && !deletedTopics.contains(topic)) addCutoff(topic, new Cutoff.Consumed(awaited));
    }

    /// A topic that waits for all its groups deletes what only a group without its offsets had kept.
    private void addReleasedRecords() throws InterruptedException {
        if (deletedOffsets.isEmpty()) return;
        var released = new TreeSet<String>();
        SurveyedGroups.read(kafka, deletedOffsets.keySet(), false)
                .byName()
                .forEach((group, offsets) -> offsets.committed().keySet().stream()
                        .filter(deletedOffsets.getOrDefault(group, _ -> false))
                        .forEach(partition -> released.add(partition.topic())));
        topics.describe(released, List.of());
        for (var topic : released) {
            var awaited = topics.rules(topic).list(TopicSettings.RETENTION_CONSUMERS);
            if (awaited.contains(TopicSettings.ALL_CONSUMERS)) addCutoff(topic, new Cutoff.Consumed(awaited));
        }
    }

    private Set<String> changed(ConfigResource.Type type) {
        return changes.stream()
                .map(Effect.SettingsChanged::resource)
                .filter(resource -> resource.type() == type)
                .map(ConfigResource::name)
                .collect(Collectors.toSet());
    }

    private void countRecords() throws InterruptedException {
        var named = new TreeSet<>(deletedOffsets.keySet());
        for (var move : moves) named.add(move.group());
        addReleasedRecords();
        var measured = new TreeSet<>(deletedTopics);
        cutoffs.values().forEach(measured::addAll);
        var groups = SurveyedGroups.read(kafka, named, !measured.isEmpty());
        measured.addAll(groups.topicsOfAll(named));
        topics.measure(measured);
        // any of them may be a view of a topic that loses records
        topics.describe(groups.topicsOfAll(groups.byName().keySet()), List.of());
        Predicate<String> isMeasured = topic -> measured.contains(topic) || measured.contains(topics.source(topic));
        groups.countJobs(kafka, isMeasured);
        groups.scan(kafka, isMeasured);
        var losses = new RecordLosses(topics, groups, deletedOffsets.keySet(), newQueues, costs);
        for (var each : cutoffs.entrySet())
            losses.addCutoff(each.getKey(), each.getValue(), System.currentTimeMillis());
        for (var topic : deletedTopics) if (!deletedTopics.contains(topics.source(topic))) losses.addDeletedView(topic);
        for (var move : moves) losses.addMove(move);
        for (var each : deletedOffsets.entrySet()) losses.addDeletedOffsets(each.getKey(), each.getValue());
    }

    private void countDelayedRecords() throws InterruptedException {
        for (var topic : purgedOfDelayed) addDelayedRecords(topic, true);
        for (var topic : deletedTopics) {
            boolean hasDelays = Setting.policy(topics.settings(topic)).allowsDelays();
            if (hasDelays || (deletedTopics.size() <= MAX_TOPICS_WITHOUT_DELAY && !topics.isView(topic)))
                addDelayedRecords(topic, hasDelays);
        }
    }

    /// Retention waits for the object store, but a deletion does not. If the node does not answer, it still refuses a
    /// step that needs the upload; see [Step#ifUndoable].
    private void addMissingUndo() throws InterruptedException {
        var deleted = new TreeSet<>(deletedTopics);
        deleted.addAll(purgedOfDelayed);
        cutoffs.forEach((cutoff, names) -> {
            if (cutoff instanceof Cutoff.Before) deleted.addAll(names);
        });
        var losing = costs.stream().filter(Cost::isLoss).map(Cost::subject).collect(Collectors.toSet());
        deleted.removeIf(topic -> !losing.contains("topic " + topic));
        if (deleted.isEmpty()) return;
        var obstacle = ifAnswered(() -> kafka.send(Call.of(UNDO_OBSTACLE.request(List.copyOf(deleted)))))
                .flatMap(UNDO_OBSTACLE::readResponse)
                .orElse(Obstacle.NONE);
        for (var topic : obstacle.topics()) costs.add(Cost.ofMissingUndo(topic, obstacle.reason()));
    }

    private void addStoppedProducers() throws InterruptedException {
        var sizes = ifAnswered(() -> ReplicaSizes.ofPrefixes(kafka, diskLimits.keySet()))
                .orElse(Map.of());
        diskLimits.forEach((prefix, limit) -> {
            var used = sizes.get(prefix);
            if (used != null && used < limit) return;
            var text = used == null
                    ? "their size is unknown; if it is above %s, all producers stop at once"
                            .formatted(ByteSizeText.format(limit))
                    : "they take %s, so the quota of %s stops all producers at once"
                            .formatted(ByteSizeText.format(used), ByteSizeText.format(limit));
            costs.add(new Cost(Kind.WRITES, "topics that begin with " + prefix, text, used));
        });
    }

    /// Delayed records do not move with their keys.
    private void addStayingRecords(String topic) throws InterruptedException {
        var waiting = countDelayed(
                topic,
                ifAnswered(() -> DelayedRecordQueries.of(kafka).hasDelays(topic))
                        .orElse(false));
        if (waiting.isZero()) return;
        var text = "%s will be delivered to the old partitions: later records may pass those with a delay of their own"
                .formatted(waiting.describe("", "delayed record"));
        costs.add(new Cost(Kind.ORDER, "topic " + topic, text, waiting.total()));
    }

    /// @param areExpected whether a failure means that their number is unknown. Other clusters have no delays
    private Tally countDelayed(String topic, boolean areExpected) throws InterruptedException {
        return ifAnswered(() -> DelayedRecordQueries.of(kafka).count(topic, Uuid.ZERO_UUID))
                .map(counted -> new Tally(counted.records(), true))
                .orElse(new Tally(0, !areExpected));
    }

    private void addDelayedRecords(String topic, boolean areExpected) throws InterruptedException {
        var waiting = countDelayed(topic, areExpected);
        if (waiting.isZero()) return;
        costs.add(new Cost(
                Kind.DELAYED_RECORDS,
                "topic " + topic,
                waiting.describe("", "delayed record") + " will be deleted",
                waiting.total()));
    }
}
