package io.millrace.client.cost;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.BatchedQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.model.access.Operation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The offsets of the groups that a survey needs, as far as the user may see them.
///
/// @param isComplete false if groups may be missing, since they are hidden or their coordinators do not respond
/// @param jobs       the unfinished jobs of each queue, where [#countJobs] has found them
record SurveyedGroups(
        SortedMap<String, GroupOffsets> byName, boolean isComplete, Map<String, Map<TopicPartition, Long>> jobs) {

    /// Each takes several requests. The jobs of further queues are counted by their offsets.
    private static final int MAX_COUNTED_QUEUES = 20;

    /// Beyond these limits, groups are counted by what their coordinators have found some seconds ago.
    private static final int MAX_SCANNED_GROUPS = 20;

    private static final Duration MAX_SCAN_TIME = Duration.ofSeconds(2);

    /// @param named    the groups that the plan changes
    /// @param needsAll whether the plan takes records away, which any group may read
    static SurveyedGroups read(RequestSender kafka, Set<String> named, boolean needsAll) throws InterruptedException {
        var byName = new TreeMap<String, GroupOffsets>();
        var catalog = needsAll ? ifAnswered(() -> GroupCatalog.readAvailable(kafka)) : Optional.<GroupCatalog>empty();
        var types = new HashMap<String, String>();
        catalog.ifPresent(found -> found.groups().forEach(group -> types.put(group.groupId(), group.groupType())));
        var wanted = new TreeSet<>(named);
        wanted.addAll(types.keySet());
        var answers = ifAnswered(
                () -> BatchedQueries.run(kafka, wanted, (batched, group) -> offsets(batched, group, types.get(group))));
        for (var answer : answers.orElse(List.of())) answer.ifPresent(found -> byName.put(found.group(), found));
        boolean isListed =
                catalog.filter(found -> found.silentNodes().isEmpty()).isPresent();
        return new SurveyedGroups(
                byName, isListed && byName.size() == wanted.size() && maySeeAll(kafka), new HashMap<>());
    }

    private static Optional<GroupOffsets> offsets(RequestSender kafka, String group, @Nullable String type)
            throws InterruptedException {
        return ifAnswered(() -> type == null
                ? GroupOffsets.read(kafka, group)
                : GroupOffsets.read(kafka, group, type.equalsIgnoreCase("share")));
    }

    private static boolean maySeeAll(RequestSender kafka) throws InterruptedException {
        var needed = List.of(Permission.onCluster(Operation.DESCRIBE));
        return ifAnswered(() -> PermissionCheck.missing(kafka, needed).isEmpty())
                .orElse(false);
    }

    /// Asks the leaders for the unfinished jobs of the queues that read some topics. The lag that a coordinator
    /// reports includes the offsets that delayed records have left empty.
    void countJobs(RequestSender kafka, Predicate<String> isWantedTopic) throws InterruptedException {
        var queries = new QueueQueries(kafka);
        var queues = byName.values().stream()
                .filter(group ->
                        group.isShared() && topicsOf(group.group()).stream().anyMatch(isWantedTopic))
                .toList();
        for (var queue : queues) {
            var counts = queue.unfinished();
            jobs.put(queue.group(), counts);
            if (jobs.size() > MAX_COUNTED_QUEUES) continue;
            for (var each : ifAnswered(() -> queries.partitions(queue.group())).orElse(List.of())) {
                var count = QueueCounts.unfinished(List.of(each));
                if (count != null) counts.put(new TopicPartition(each.topic(), each.partition()), count);
            }
        }
    }

    /// Finds out which offsets have nothing to read for the consumer groups of some topics.
    void scan(RequestSender kafka, Predicate<String> isWantedTopic) throws InterruptedException {
        long deadlineNs = System.nanoTime() + MAX_SCAN_TIME.toNanos();
        var names = byName.values().stream()
                .filter(group -> !group.isShared())
                .map(GroupOffsets::group)
                .filter(name -> topicsOf(name).stream().anyMatch(isWantedTopic))
                .limit(MAX_SCANNED_GROUPS)
                .toList();
        for (var name : names)
            if (System.nanoTime() - deadlineNs < 0)
                ifAnswered(() -> GroupOffsets.scan(kafka, name)).ifPresent(found -> byName.put(name, found));
    }

    /// The topics and views in which a group is known to have offsets.
    Set<String> topicsOf(String name) {
        var group = byName.get(name);
        return group == null
                ? Set.of()
                : PartitionOffsets.byTopic(group.committed().keySet()).keySet();
    }

    List<String> topicsOfAll(Collection<String> names) {
        return names.stream().flatMap(name -> topicsOf(name).stream()).toList();
    }
}
