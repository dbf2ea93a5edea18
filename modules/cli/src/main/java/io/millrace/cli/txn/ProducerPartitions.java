package io.millrace.cli.txn;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.topic.TopicMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The partitions of a topic whose producers a command asks for. Only a leader knows them: a request for a
/// partition without one ends with the timeout, and fails those for all others too.
///
/// @param withLeader never empty
/// @param note       what to tell the user about partitions without a leader, which are left out; empty if there
///     are none
record ProducerPartitions(List<TopicPartition> withLeader, Optional<String> note) {

    /// @param selected partition numbers; empty for all
    /// @throws CommandException if a partition does not exist, or none has a leader
    static ProducerPartitions select(MetadataResponseTopic topic, Set<Integer> selected) throws CommandException {
        var withLeader = new ArrayList<TopicPartition>();
        var withoutLeader = new ArrayList<Integer>();
        for (var partition : TopicQueries.partitions(topic, selected)) {
            boolean hasLeader = TopicMetadata.hasLeader(topic.partitions().get(partition.partition()));
            if (hasLeader) withLeader.add(partition);
            else withoutLeader.add(partition.partition());
        }
        if (withoutLeader.isEmpty()) return new ProducerPartitions(withLeader, Optional.empty());
        var problem = describeMissingLeaders(topic.name(), withoutLeader);
        if (!withLeader.isEmpty()) return new ProducerPartitions(withLeader, Optional.of("left out: " + problem));
        throw CommandException.failed(
                problem + ", and only a leader knows its producers",
                "start the nodes with the replicas first; see: millrace topic describe " + shellWord(topic.name()));
    }

    private static String describeMissingLeaders(String topic, List<Integer> partitions) {
        var numbers = partitions.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return partitions.size() == 1
                ? "partition %s of %s has no leader".formatted(numbers, topic)
                : "partitions %s of %s have no leader".formatted(numbers, topic);
    }
}
