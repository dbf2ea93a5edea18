package io.millrace.client.status;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.BatchedQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.group.GroupLag;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How far a consumer group is behind in all its partitions together.
///
/// @param lag     null if the lag of a partition is unknown
/// @param members null if they are unknown
public record GroupBacklog(
        String group, @Nullable Long lag, @Nullable Integer members) {

    /// Unknown lags come after those above zero: they may be large, and must not hide what is known.
    private static final Comparator<GroupBacklog> LARGEST_FIRST = Comparator.comparingDouble(
                    (GroupBacklog each) -> each.lag == null ? 0.5 : each.lag)
            .reversed()
            .thenComparing(GroupBacklog::group);

    /// What the coordinator says of a group.
    private record Position(GroupOffsets offsets, List<Member> members) {

        Set<TopicPartition> partitions() {
            var partitions = new HashSet<>(offsets.committed().keySet());
            for (var member : members) partitions.addAll(PartitionOffsets.flatten(member.partitions()));
            return partitions;
        }
    }

    /// The backlogs of these consumer groups, the largest first. The bounds of a partition are looked up once for
    /// all its groups.
    static List<GroupBacklog> read(RequestSender kafka, List<String> groups) throws IOException, InterruptedException {
        var positions =
                BatchedQueries.run(kafka, groups, (batched, group) -> ifAnswered(() -> ask(batched, group))).stream()
                        .flatMap(Optional::stream)
                        .collect(Collectors.toMap(each -> each.offsets().group(), Function.identity()));
        var partitions = positions.values().stream()
                .flatMap(each -> each.partitions().stream())
                .collect(Collectors.toSet());
        var lookup = new PartitionOffsets(kafka);
        var starts = lookup.findReachable(partitions, OffsetLookup.EARLIEST);
        var bounds = new OffsetBounds(starts, lookup.findReachable(starts.keySet(), OffsetLookup.LATEST));
        var backlogs = new ArrayList<GroupBacklog>();
        for (var group : groups) {
            var position = positions.get(group);
            backlogs.add(
                    position == null
                            ? new GroupBacklog(group, null, null)
                            : new GroupBacklog(
                                    group,
                                    lag(kafka, position, bounds),
                                    position.members().size()));
        }
        backlogs.sort(LARGEST_FIRST);
        return backlogs;
    }

    private static Position ask(RequestSender kafka, String group) throws IOException, InterruptedException {
        return new Position(
                GroupOffsets.read(kafka, group, false),
                GroupDescription.of(kafka, group).members());
    }

    private static @Nullable Long lag(RequestSender kafka, Position position, OffsetBounds bounds)
            throws InterruptedException {
        long sum = 0;
        for (var partition : position.partitions()) {
            var committed = position.offsets().committed().get(partition);
            var lag = bounds.lag(partition, committed == null ? 0 : committed.offset());
            if (lag.isEmpty()) return null;
            if (committed == null && lag.get() > 0) return lagBeforeFirstCommit(kafka, position);
            sum += lag.get();
        }
        return sum;
    }

    /// Without a commit, only the nodes know where a member has begun to read. That takes requests for each group.
    private static @Nullable Long lagBeforeFirstCommit(RequestSender kafka, Position position)
            throws InterruptedException {
        return ifAnswered(() -> GroupLag.read(kafka, position.offsets(), position.members(), _ -> true))
                .filter(lags -> lags.stream().allMatch(each -> each.records() != null || isEmpty(each)))
                .flatMap(GroupLag::total)
                .orElse(null);
    }

    private static boolean isEmpty(GroupLag partition) {
        return partition.end() != null && partition.end().equals(partition.start());
    }
}
