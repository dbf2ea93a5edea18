package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;

/// What the topics with a common prefix take on disk, counted as for disk quotas: each partition once.
public final class PrefixSizes {

    private PrefixSizes() {}

    /// The bytes by prefix. Empty if this client may not see them, or a node does not respond.
    public static Optional<Map<String, Long>> read(Admin admin, Collection<String> prefixes) throws Exception {
        var largest = new HashMap<TopicPartition, Long>();
        var nodes = AdminCommand.await(admin.describeCluster().nodes());
        try {
            for (var logDirs : AdminCommand.await(
                            admin.describeLogDirs(nodes.stream().map(Node::id).toList())
                                    .allDescriptions())
                    .values())
                for (var logDir : logDirs.values())
                    logDir.replicaInfos()
                            .forEach((partition, replica) -> largest.merge(partition, replica.size(), Math::max));
        } catch (ApiException _) {
            return Optional.empty();
        }
        return Optional.of(sums(largest, prefixes));
    }

    /// @param sizes the size of the largest replica of each partition
    static Map<String, Long> sums(Map<TopicPartition, Long> sizes, Collection<String> prefixes) {
        var sums = new TreeMap<String, Long>();
        for (var prefix : prefixes) sums.put(prefix, 0L);
        sizes.forEach((partition, size) -> {
            if (Topic.isInternal(partition.topic())) return;
            for (var prefix : prefixes) if (partition.topic().startsWith(prefix)) sums.merge(prefix, size, Long::sum);
        });
        return sums;
    }
}
