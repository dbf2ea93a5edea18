package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.client.topic.PartitionOffsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;

/// Runs preferred leader elections: the first replica of a partition becomes its leader again.
public final class PreferredLeaders {

    private PreferredLeaders() {}

    /// The result of one election.
    ///
    /// @param preferredLeader the id of the preferred leader
    /// @param refusal         why it was not elected; empty if it was
    public record ElectionResult(TopicPartition partition, int preferredLeader, String refusal) {

        public boolean isElected() {
            return refusal.isEmpty();
        }
    }

    /// Elects the preferred leader of each partition of `topics` that has another leader or none.
    ///
    /// @param filter selects the partitions for which elections are held
    public static List<ElectionResult> elect(
            Admin admin, Collection<TopicDescription> topics, Predicate<TopicPartitionInfo> filter) throws Exception {
        var preferred = new HashMap<TopicPartition, Integer>();
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                int first = partition.replicas().getFirst().id();
                if (NodeQueries.isLeader(first, partition) || !filter.test(partition)) continue;
                preferred.put(new TopicPartition(topic.name(), partition.partition()), first);
            }
        }
        if (preferred.isEmpty()) return List.of();
        var errors = AdminCommand.await(
                admin.electLeaders(ElectionType.PREFERRED, preferred.keySet()).partitions());
        return toResults(errors, preferred);
    }

    private static List<ElectionResult> toResults(
            Map<TopicPartition, Optional<Throwable>> errors, Map<TopicPartition, Integer> preferred) {
        var results = new ArrayList<ElectionResult>();
        preferred.keySet().stream().sorted(PartitionOffsets.ORDER).forEach(partition -> {
            int node = preferred.getOrDefault(partition, -1);
            var refusal = errors.getOrDefault(partition, Optional.empty())
                    .map(thrown -> refusal(thrown, node))
                    .orElse("");
            results.add(new ElectionResult(partition, node, refusal));
        });
        return results;
    }

    private static String refusal(Throwable thrown, int node) {
        return switch (thrown) {
            case ElectionNotNeededException _ -> ""; // It has become the leader in the meantime.
            case PreferredLeaderNotAvailableException _ -> "node " + node + " is not in sync, or is drained";
            default -> ErrorExplanation.messageOf(thrown);
        };
    }
}
