package io.millrace.client.cost;

import io.millrace.client.config.Setting;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Cost.Kind;
import io.millrace.client.plan.Effect;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.config.TopicSettings;
import io.millrace.model.EmptyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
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
    private final List<Cost> costs;

    /// By the topic that has the records.
    private final Map<String, List<Reader>> readers = new HashMap<>();

    /// @param leaving the groups whose offsets the plan deletes
    /// @param costs   gets the losses
    RecordLosses(SurveyedTopics topics, SurveyedGroups groups, Set<String> leaving, List<Cost> costs) {
        this.topics = topics;
        this.groups = groups;
        this.leaving = leaving;
        this.costs = costs;
        for (var group : groups.byName().values())
            for (var topic : groups.topicsOf(group.group()))
                readers.computeIfAbsent(topics.source(topic), _ -> new ArrayList<>())
                        .add(new Reader(group, topic));
    }

    /// Counts what a cutoff takes from each of these topics.
    void addCutoff(Cutoff cutoff, List<String> names, long nowMs) throws InterruptedException {
        var firstKept = firstKept(cutoff, names, nowMs);
        for (var topic : names) {
            if (isEndangered(topic, cutoff))
                costs.add(new Cost(
                        Kind.FUTURE_RECORDS,
                        "topic " + topic,
                        "from now on, unread records too " + cutoff.fate(),
                        null));
            var lost = topics.sum(topic, each -> countBetween(each, 0, firstKept.apply(each)));
            if (lost.isZero()) continue;
            boolean isExpiry = cutoff instanceof Cutoff.Expired;
            if (!isExpiry) addRecords(topic, lost, cutoff);
            for (var reader : readersOf(topic))
                if (!isExpiry || reader.group.isShared())
                    addUnread(reader, unread(reader, topic, firstKept), qualifier(reader.topic, cutoff), cutoff.fate());
            if (!groups.isComplete()) addUnknownGroups();
        }
    }

    /// The function returns null where the offset is unknown.
    private Function<TopicPartition, @Nullable Long> firstKept(Cutoff cutoff, List<String> names, long nowMs)
            throws InterruptedException {
        var partitions = topics.partitions(names).stream()
                .filter(topics.bounds().endOffsets()::containsKey)
                .toList();
        return switch (cutoff) {
            case Cutoff.Before(var offset) -> each -> offset.applyAsLong(each.partition());
            case Cutoff.OlderThan(long ageMs) -> topics.lookUp(partitions, Math.max(0, nowMs - ageMs))::get;
            case Cutoff.Expired(long ageMs) -> firstKept(new Cutoff.OlderThan(ageMs), names, nowMs);
            case Cutoff.BeyondSize(long bytes) -> topics.startsWithSize(names, bytes)::get;
            case Cutoff.Consumed(var awaited) -> each -> firstUnconsumed(each, awaited);
            case Cutoff.OnlyInStore _ -> topics.lookUp(partitions, OffsetLookup.EARLIEST_LOCAL)::get;
            case Cutoff.Compacted _ -> _ -> Effect.END;
        };
    }

    /// A named group without offsets keeps all records.
    private @Nullable Long firstUnconsumed(TopicPartition partition, Set<String> awaited) {
        var positions = new HashMap<String, Long>();
        for (var reader : readersOf(partition.topic()))
            if (isAwaited(reader, awaited))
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

    /// A topic that never had a record has no producer yet.
    private boolean isEndangered(String topic, Cutoff cutoff) {
        if (cutoff instanceof Cutoff.Consumed(var awaited))
            return !readersOf(topic).stream()
                    .allMatch(reader -> isAwaited(reader, awaited) || leaving.contains(reader.group.group()));
        return topics.rules(topic).isEndangeredBy(cutoff)
                && topics.partitions(List.of(topic)).stream()
                        .anyMatch(each -> topics.bounds().endOffset(each) > 0);
    }

    private void addRecords(String topic, Tally lost, Cutoff cutoff) {
        boolean areDead = topics.hasDeadLetters(topic);
        var all = topics.sum(topic, each -> countBetween(each, 0, Effect.END));
        boolean hasDelays = Setting.policy(topics.settings(topic)).allowsDelays();
        var qualifier = hasDelays ? "up to " : qualifier(topic, cutoff);
        var number = (lost.isComplete() ? all : lost)
                .describe(qualifier + lost.known() + " of ", areDead ? "dead letter" : "record");
        if (hasDelays && lost.isComplete() && lost.equals(all) && cutoff instanceof Cutoff.Before)
            number = "all records (%s)".formatted(all.describe("", "offset"));
        costs.add(new Cost(
                areDead ? Kind.DEAD_LETTERS : Kind.RECORDS,
                "topic " + topic,
                number + " " + cutoff.fate(),
                lost.total()));
    }

    /// Counts what a group skips. A group that has not read the topic skips nothing: it chooses where to begin.
    void addMove(Effect.OffsetsMoved move) {
        var group = find(move.group());
        if (group == null || !groups.topicsOf(move.group()).contains(move.topic())) return;
        var reader = new Reader(group, move.topic());
        var skipped = unread(reader, move.topic(), each -> move.to().applyAsLong(each.partition()));
        addUnread(reader, skipped, qualifier(move.topic(), Cutoff.Before.END), "will be skipped");
    }

    /// Counts the deleted offsets of a group, and the records after them.
    void addDeletedOffsets(String name, Predicate<TopicPartition> isDeleted) {
        var group = find(name);
        if (group == null) return;
        var deleted = group.committed().keySet().stream().filter(isDeleted).toList();
        PartitionOffsets.byTopic(deleted).forEach((topic, partitions) -> {
            var reader = new Reader(group, topic);
            var offsets = new Tally(partitions.size(), true);
            var text = "%s in %s will be deleted".formatted(offsets.describe("", "offset"), topic);
            costs.add(new Cost(Kind.OFFSETS, reader.subject(), text, offsets.total()));
            var behind = unread(reader, topic, each -> isDeleted.test(each) ? Effect.END : 0);
            addUnread(reader, behind, qualifier(topic, Cutoff.Before.END), "may never be delivered");
        });
    }

    /// The records stay in the source, but the offsets in the view go.
    void addDeletedView(String view) {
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
    private Tally unread(Reader reader, String measured, Function<TopicPartition, @Nullable Long> end) {
        var jobs = groups.jobs().getOrDefault(reader.group.group(), Map.of());
        return topics.sum(measured, each -> {
            var count = countBetween(each, reader.position(each), end.apply(each), reader.emptyRange(each));
            var unfinished = jobs.get(new TopicPartition(reader.topic, each.partition()));
            return count == null || unfinished == null ? count : Long.valueOf(Math.min(count, unfinished));
        });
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

    private @Nullable Long countBetween(TopicPartition partition, long first, @Nullable Long end) {
        return countBetween(partition, first, end, EmptyRange.NONE);
    }

    private @Nullable Long countBetween(TopicPartition partition, long first, @Nullable Long end, EmptyRange empty) {
        if (end == null) return null;
        return empty.countOthers(
                topics.bounds().clamp(partition, first), topics.bounds().clamp(partition, end));
    }

    /// Records are counted by their offsets, and views and compacted topics have gaps.
    private String qualifier(String topic, Cutoff cutoff) {
        if (cutoff instanceof Cutoff.BeyondSize) return "about ";
        boolean hasGaps = topics.isView(topic) || topics.rules(topic).policy().isCompacted();
        return hasGaps || cutoff instanceof Cutoff.Compacted ? "up to " : "";
    }

    private List<Reader> readersOf(String topic) {
        return readers.getOrDefault(topic, List.of());
    }
}
