package io.millrace.client.group;

import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.TopicKeys;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.Split;
import io.millrace.model.activity.SplitWaitReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The new partitions of a topic whose records a consumer group does not get, because the group has not passed
/// the splits before them. They are unassigned, or their fetches are paused.
///
/// @param splits those that it has not committed
public record WithheldPartitions(String topic, List<Integer> partitions, Set<Split> splits) {

    /// Those in all topics that the user may describe.
    public static List<WithheldPartitions> find(RequestSender kafka, String group, GroupDescription description)
            throws IOException, InterruptedException {
        boolean isStreams = description.type().equals("streams")
                || description.coordination().assignor().equals("stream");
        var assigned = new TreeMap<String, Set<Integer>>();
        for (var member : description.members())
            member.partitions()
                    .forEach((topic, numbers) -> assigned.computeIfAbsent(topic, _ -> new TreeSet<>())
                            .addAll(numbers));
        if (description.isShared() || isStreams || assigned.isEmpty()) return List.of();
        var found = new ArrayList<WithheldPartitions>();
        List<SplitWaitReport> waits = null;
        for (var topic : TopicMetadata.withSplits(kafka, List.copyOf(assigned.keySet()))) {
            var layout = TopicKeys.of(topic);
            if (layout.splits().isEmpty()) continue;
            var read = new TreeSet<>(assigned.getOrDefault(topic.name(), Set.of()));
            if (waits == null) waits = SplitWaits.of(kafka, group);
            for (var wait : waits)
                if (wait.state() == SplitWaitReport.State.WAITING
                        && wait.topic().equals(topic.name())) wait.partitions().forEach(read::remove);
            if (read.size() == layout.partitions()) continue;
            var positions = new TreeMap<Integer, Long>();
            new CoordinatorRequests(group)
                    .committed(kafka, Map.of(), false)
                    .getOrDefault(topic.name(), Map.of())
                    .forEach((partition, committed) -> positions.put(partition, committed.offset()));
            of(topic.name(), layout, read, positions).ifPresent(found::add);
        }
        return found;
    }

    private static Optional<WithheldPartitions> of(
            String topic, TopicKeys layout, Set<Integer> read, Map<Integer, Long> positions) {
        var partitions = new ArrayList<Integer>();
        var splits = new LinkedHashSet<Split>();
        for (int partition = 0; partition < layout.partitions(); partition++) {
            var ahead = layout.splits().before(partition).stream()
                    .filter(split -> !split.isPassedAt(positions.getOrDefault(split.parent(), 0L)))
                    .toList();
            if (read.contains(partition) || ahead.isEmpty()) continue;
            partitions.add(partition);
            splits.addAll(ahead);
        }
        return partitions.isEmpty() ? Optional.empty() : Optional.of(new WithheldPartitions(topic, partitions, splits));
    }
}
