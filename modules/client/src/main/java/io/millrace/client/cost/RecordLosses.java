package io.millrace.client.cost;

import io.millrace.client.group.GroupOffsets;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Cost.Kind;
import io.millrace.client.plan.Effect;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.EmptyRange;
import io.millrace.wire.RetentionPreviewField;
import io.millrace.wire.RetentionPreviewField.When;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Counts the records that a plan takes away, and those among them that each group has not read.
final class RecordLosses {

    /// A group with offsets in a topic or view.
    private record Reader(GroupOffsets group, String topic) {

        String subject() {
            return (group.isShared() ? "queue " : "group ") + group.group();
        }

        long position(TopicPartition inSource) {
            var committed = group.committed().get(new TopicPartition(topic, inSource.partition()));
            return committed == null ? 0 : committed.offset();
        }

        EmptyRange emptyRange(TopicPartition inSource) {
            var progress = group.progress().get(new TopicPartition(topic, inSource.partition()));
            return progress == null ? EmptyRange.NONE : progress.offset().empty();
        }
    }

    private final SurveyedTopics topics;
    private final SurveyedGroups groups;
    private final Set<String> leaving;
    private final Set<String> newQueues;
    private final List<Cost> costs;

    /// By the topic that has the records.
    private final Map<String, List<Reader>> readers = new HashMap<>();

    /// @param leaving   the groups whose offsets the plan deletes
    /// @param newQueues the queues that it creates
    /// @param costs     gets the losses
    RecordLosses(
            SurveyedTopics topics,
            SurveyedGroups groups,
            Set<String> leaving,
            Set<String> newQueues,
            List<Cost> costs) {
        this.topics = topics;
        this.groups = groups;
        this.leaving = leaving;
        this.newQueues = newQueues;
        this.costs = costs;
        for (var group : groups.byName().values())
            for (var topic : groups.topicsOf(group.group()))
                readers.computeIfAbsent(topics.source(topic), _ -> new ArrayList<>())
                        .add(new Reader(group, topic));
    }

    /// Counts what a cutoff takes from each of these topics.
    void addCutoff(Cutoff cutoff, List<String> names, long nowMs) throws InterruptedException {
        var firstKept = firstKept(cutoff, names, nowMs);
        var keptAfterWrites = cutoff instanceof Cutoff.BeyondSize(long bytes, boolean rollsSoon)
                ? topics.startsWith(
                        names, new RetentionPreviewField(-1, bytes, rollsSoon ? When.AFTER_ROLL : When.AFTER_WRITES))
                : Map.<TopicPartition, Long>of();
        for (var topic : names) {
            var lost = count(topic, each -> countBetween(each, 0, firstKept.apply(each)));
            if (isEndangered(topic, cutoff)) addLaterRecords(topic, cutoff, firstKept);
            else addExcess(topic, cutoff, firstKept, keptAfterWrites);
            if (lost.isZero()) continue;
            boolean isExpiry = cutoff instanceof Cutoff.Expired;
            if (!isExpiry) addRecords(topic, lost, cutoff);
            var qualifiers = new HashMap<String, String>();
            for (var reader : readersOf(topic))
                if (!isExpiry || reader.group.isShared())
                    addUnread(
                            reader,
                            unreadOf(lost, reader, topic, firstKept),
                            qualifiers.computeIfAbsent(reader.topic, read -> qualifier(read, cutoff)),
                            cutoff.fate());
            if (isExpiry && newQueues.contains(topic)) addJobsOfNewQueue(topic, lost, cutoff);
            if (!groups.isComplete()) addUnknownGroups();
        }
    }

    /// A new queue begins with all records of its topic, unless its workers have begun already.
    private void addJobsOfNewQueue(String queue, Tally expired, Cutoff cutoff) {
        if (groups.topicsOf(queue).contains(queue)) return;
        var number = expired.describe(qualifier(queue, cutoff), "unfinished job");
        costs.add(new Cost(
                Kind.UNFINISHED_JOBS,
                "queue " + queue,
                "%s in %s %s".formatted(number, queue, cutoff.fate()),
                expired.total()));
    }

    /// The function returns null where the offset is unknown.
    private Function<TopicPartition, @Nullable Long> firstKept(Cutoff cutoff, List<String> names, long nowMs)
            throws InterruptedException {
        var partitions = topics.partitions(names).stream()
                .filter(topics.bounds().endOffsets()::containsKey)
                .toList();
        return switch (cutoff) {
            case Cutoff.Before(var offset) -> each -> offset.applyAsLong(each.partition());
            case Cutoff.OlderThan(long ageMs) ->
                topics.startsWith(names, new RetentionPreviewField(ageMs, -1, When.NOW))::get;
            case Cutoff.Expired(long ageMs) -> topics.lookUp(partitions, Math.max(0, nowMs - ageMs))::get;
            case Cutoff.BeyondSize(long bytes, var _) ->
                topics.startsWith(names, new RetentionPreviewField(-1, bytes, When.NOW))::get;
            case Cutoff.Consumed(var awaited) -> each -> firstUnconsumed(each, awaited);
            case Cutoff.OnlyInStore _ -> topics.lookUp(partitions, OffsetLookup.EARLIEST_LOCAL)::get;
            case Cutoff.Compacted _ -> _ -> Effect.END;
        };
    }

    /// A named group without offsets keeps all records.
    private @Nullable Long firstUnconsumed(TopicPartition partition, Set<String> awaited) {
        var positions = new HashMap<String, Long>();
        for (var reader : readersOf(partition.topic()))
            if (isAwaited(reader, awaited) && !leaving.contains(reader.group.group()))
                positions.merge(reader.group.group(), consumedEnd(reader, partition), Math::min);
        if (positions.size() >= awaited.size()) return Collections.min(positions.values());
        return groups.isComplete() || groups.byName().keySet().containsAll(awaited) ? Long.valueOf(0) : null;
    }

    private long consumedEnd(Reader reader, TopicPartition partition) {
        long position = reader.position(partition);
        return topics.isView(reader.topic) ? reader.emptyRange(partition).skip(position) : position;
    }

    private static boolean isAwaited(Reader reader, Set<String> awaited) {
        return awaited.contains(TopicSettings.ALL_CONSUMERS) || awaited.contains(reader.group.group());
    }

    /// Whether the cutoff will also take what it leaves now, and perhaps before it is read.
    private boolean isEndangered(String topic, Cutoff cutoff) {
        if (cutoff instanceof Cutoff.Consumed(var awaited))
            return !readersOf(topic).stream()
                    .allMatch(reader -> isAwaited(reader, awaited) || leaving.contains(reader.group.group()));
        return topics.rules(topic).isEndangeredBy(cutoff);
    }

    /// That is a loss only if the topic has such records now.
    private void addLaterRecords(String topic, Cutoff cutoff, Function<TopicPartition, @Nullable Long> firstKept)
            throws InterruptedException {
        var left = count(topic, each -> {
            var first = firstKept.apply(each);
            return first == null ? null : countBetween(each, first, Effect.END);
        });
        var rule = "from now on unread records too";
        if (left.isZero()) {
            costs.add(new Cost(Kind.RETENTION, "topic " + topic, rule + " " + cutoff.fate(), null));
            return;
        }
        var number = left.describe(topics.isCountExact(topic) ? "" : "up to ", "present record");
        costs.add(new Cost(
                Kind.FUTURE_RECORDS,
                "topic " + topic,
                "%s, and %s, %s".formatted(number, rule, cutoff.fate()),
                left.total()));
        addSchemas(topic);
    }

    /// A segment that is only partly beyond a size limit stays now, but goes with the next writes.
    private void addExcess(
            String topic,
            Cutoff cutoff,
            Function<TopicPartition, @Nullable Long> firstKept,
            Map<TopicPartition, Long> keptAfterWrites)
            throws InterruptedException {
        var excess = count(topic, each -> {
            var first = firstKept.apply(each);
            return first == null
                    ? Long.valueOf(0)
                    : countBetween(each, first, keptAfterWrites.getOrDefault(each, first));
        });
        if (excess.known() == 0) return;
        var text = "with the next writes, %s, read or not, %s"
                .formatted(excess.describe(qualifier(topic, cutoff), "present record"), cutoff.fate());
        costs.add(new Cost(Kind.FUTURE_RECORDS, "topic " + topic, text, excess.total()));
    }

    private void addSchemas(String topic) {
        var text = "its schemas are in topic " + topic
                + ", and will be lost; records that use them can no longer be decoded";
        if (topic.equals(TopicNameRules.SCHEMAS)) costs.add(new Cost(Kind.SCHEMAS, "schema registry", text, null));
    }

    private void addRecords(String topic, Tally lost, Cutoff cutoff) {
        addSchemas(topic);
        boolean areDead = topics.hasDeadLetters(topic);
        var all = topics.sum(topic, each -> countBetween(each, 0, Effect.END));
        var number = (lost.isComplete() ? all : lost)
                .describe(qualifier(topic, cutoff) + lost.known() + " of ", areDead ? "dead letter" : "record");
        costs.add(new Cost(
                areDead ? Kind.DEAD_LETTERS : Kind.RECORDS,
                "topic " + topic,
                number + " " + cutoff.fate(),
                lost.total()));
    }

    /// Counts what a group skips. A group that has not read the topic skips nothing: it chooses where to begin.
    void addMove(Effect.OffsetsMoved move) throws InterruptedException {
        var group = find(move.group());
        if (group == null || !groups.topicsOf(move.group()).contains(move.topic())) return;
        var reader = new Reader(group, move.topic());
        var skipped = unread(reader, move.topic(), each -> move.to().applyAsLong(each.partition()));
        addUnread(reader, skipped, qualifier(move.topic(), Cutoff.Before.END), "will be skipped");
    }

    /// Counts the deleted offsets of a group, and the records after them.
    void addDeletedOffsets(String name, Predicate<TopicPartition> isDeleted) throws InterruptedException {
        var group = find(name);
        if (group == null) return;
        var deleted = group.committed().keySet().stream().filter(isDeleted).toList();
        for (var inTopic : PartitionOffsets.byTopic(deleted).entrySet()) {
            var topic = inTopic.getKey();
            var reader = new Reader(group, topic);
            var offsets = new Tally(inTopic.getValue().size(), true);
            var text = "%s in %s will be deleted".formatted(offsets.describe("", "offset"), topic);
            costs.add(new Cost(Kind.OFFSETS, reader.subject(), text, offsets.total()));
            var behind = unread(reader, topic, each -> isDeleted.test(each) ? Effect.END : 0);
            addUnread(reader, behind, qualifier(topic, Cutoff.Before.END), "may never be delivered");
        }
    }

    /// The records stay in the source, but the offsets in the view go.
    void addDeletedView(String view) throws InterruptedException {
        for (var reader : readersOf(topics.source(view)))
            addDeletedOffsets(reader.group.group(), each -> each.topic().equals(view));
        if (!groups.isComplete()) addUnknownGroups();
    }

    /// Null, and an unknown loss, if the offsets of the group are unknown.
    private @Nullable GroupOffsets find(String name) {
        var group = groups.byName().get(name);
        if (group == null) addUnknown("group " + name);
        return group;
    }

    private void addUnknownGroups() {
        addUnknown("groups that are hidden from you or cannot be asked");
    }

    private void addUnknown(String subject) {
        costs.add(new Cost(Kind.UNREAD_RECORDS, subject, Tally.UNKNOWN.describe("", "unread record"), null));
    }

    /// @param measured the reader's topic, or the source of its view
    private Tally unread(Reader reader, String measured, Function<TopicPartition, @Nullable Long> end)
            throws InterruptedException {
        return count(measured, each -> unreadIn(each, reader, end.apply(each)));
    }

    /// The same, given all records before these ends. It looks only at the partitions in which the reader has a
    /// position, so that many groups of a wide topic do not cost their product.
    private Tally unreadOf(Tally all, Reader reader, String measured, Function<TopicPartition, @Nullable Long> end) {
        var begun = Stream.of(reader.group.committed(), reader.group.progress(), jobsOf(reader))
                .flatMap(positions -> positions.keySet().stream())
                .filter(each -> each.topic().equals(reader.topic))
                .map(each -> new TopicPartition(measured, each.partition()))
                .filter(topics.bounds().endOffsets()::containsKey)
                .collect(Collectors.toSet());
        long read = 0;
        for (var each : begun) {
            var records = countBetween(each, 0, end.apply(each));
            var unread = unreadIn(each, reader, end.apply(each));
            if (records != null && unread != null) read += records - unread;
        }
        return new Tally(all.known() - read, all.isComplete());
    }

    private @Nullable Long unreadIn(TopicPartition partition, Reader reader, @Nullable Long end) {
        var count = countBetween(partition, reader.position(partition), end, reader.emptyRange(partition));
        var unfinished = jobsOf(reader).get(new TopicPartition(reader.topic, partition.partition()));
        return count == null || unfinished == null ? count : Long.valueOf(Math.min(count, unfinished));
    }

    private Map<TopicPartition, Long> jobsOf(Reader reader) {
        return groups.jobs().getOrDefault(reader.group.group(), Map.of());
    }

    private void addUnread(Reader reader, Tally unread, String qualifier, String fate) {
        if (unread.isZero()) return;
        boolean areJobs = reader.group.isShared();
        var number = unread.describe(qualifier, areJobs ? "unfinished job" : "unread record");
        costs.add(new Cost(
                areJobs ? Kind.UNFINISHED_JOBS : Kind.UNREAD_RECORDS,
                reader.subject(),
                "%s in %s %s".formatted(number, reader.topic, fate),
                unread.total()));
    }

    /// Adds up records. Only a topic in which the offsets promise some is worth a scan.
    private Tally count(String topic, Function<TopicPartition, @Nullable Long> records) throws InterruptedException {
        if (topics.sum(topic, records).known() > 0) topics.scan(topic);
        return topics.sum(topic, records);
    }

    private @Nullable Long countBetween(TopicPartition partition, long first, @Nullable Long end) {
        return countBetween(partition, first, end, EmptyRange.NONE);
    }

    private @Nullable Long countBetween(TopicPartition partition, long first, @Nullable Long end, EmptyRange empty) {
        if (end == null) return null;
        long from = topics.bounds().clamp(partition, first);
        long to = topics.bounds().clamp(partition, end);
        return Math.min(empty.countOthers(from, to), topics.count(partition, from, to));
    }

    /// Precedes a count that is only an upper bound.
    private String qualifier(String topic, Cutoff cutoff) {
        boolean isCutoffExact = switch (cutoff) {
            case Cutoff.Compacted _ -> false;
            case Cutoff.OlderThan _, Cutoff.BeyondSize _ -> !topics.rules(topic).isTiered();
            case Cutoff.Before _, Cutoff.Expired _, Cutoff.Consumed _, Cutoff.OnlyInStore _ -> true;
        };
        return isCutoffExact && !topics.isView(topic) && topics.isCountExact(topic) ? "" : "up to ";
    }

    private List<Reader> readersOf(String topic) {
        return readers.getOrDefault(topic, List.of());
    }
}
