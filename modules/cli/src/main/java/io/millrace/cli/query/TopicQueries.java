package io.millrace.cli.query;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.SpellingSuggestion;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Queries about topics and their partitions, and how partitions are printed.
public final class TopicQueries {

    private TopicQueries() {}

    /// Describes those of the topics that exist, ordered by name.
    public static List<MetadataResponseTopic> describeExisting(RequestSender kafka, Collection<String> names)
            throws Exception {
        if (names.contains(""))
            throw new InvalidTopicException("The given topic name '' cannot be represented in a request.");
        var found = new ArrayList<MetadataResponseTopic>();
        for (var topic : TopicMetadata.findAll(kafka, names)) {
            switch (Errors.forCode(topic.errorCode())) {
                case NONE -> found.add(topic);
                case UNKNOWN_TOPIC_OR_PARTITION -> {}
                case TOPIC_AUTHORIZATION_FAILED -> throw new TopicAuthorizationException(Set.of(topic.name()));
                default -> throw Errors.forCode(topic.errorCode()).exception();
            }
        }
        return found;
    }

    /// Describes one topic; fails with a hint if it does not exist.
    public static MetadataResponseTopic describe(RequestSender kafka, String name) throws Exception {
        var found = describeExisting(kafka, List.of(name));
        if (found.isEmpty()) throw notFound(name, topicNames(kafka));
        return found.getFirst();
    }

    /// The error for showing, changing or deleting a topic that does not exist.
    ///
    /// @param known the topics that do exist
    public static CommandException notFound(String name, Collection<String> known) {
        return notFound(name, known, "list the topics with: millrace topic list");
    }

    /// The error for producing to a topic that does not exist. Its hint is to create the topic.
    ///
    /// @param known the topics that do exist
    static CommandException notFoundForProduce(String name, Collection<String> known) {
        return notFound(name, known, "create it with: millrace topic create " + shellWord(name));
    }

    /// @param defaultHint what to do if no other topic has a similar name
    public static CommandException notFound(String name, Collection<String> known, String defaultHint) {
        var hint = SpellingSuggestion.suggestWord(name, known)
                .map(near -> "did you mean: " + near)
                .orElse(defaultHint);
        return CommandException.notFound("topic " + name + " does not exist", hint);
    }

    /// The partitions of `topic` with the numbers `selected`, in order; all partitions if it is empty.
    public static Set<TopicPartition> partitions(MetadataResponseTopic topic, Set<Integer> selected)
            throws CommandException {
        int count = topic.partitions().size();
        for (int partition : selected) {
            if (partition < 0 || partition >= count) throw partitionNotFound(topic.name(), partition, count);
        }
        return topic.partitions().stream()
                .map(MetadataResponsePartition::partitionIndex)
                .filter(partition -> selected.isEmpty() || selected.contains(partition))
                .map(partition -> new TopicPartition(topic.name(), partition))
                .collect(Collectors.toCollection(() -> new TreeSet<>(PartitionOffsets.ORDER)));
    }

    /// The error for a partition that does not exist.
    ///
    /// @param count the number of partitions of the topic
    public static CommandException partitionNotFound(String name, int partition, int count) {
        var numbers = count == 1 ? "number 0" : "numbers 0 to " + (count - 1);
        return CommandException.notFound(
                "topic %s has no partition %d; it has %s, %s"
                        .formatted(name, partition, CountFormat.format(count, "partition"), numbers),
                "see them with: millrace topic describe " + shellWord(name));
    }

    /// The names of all topics but the internal topics.
    public static Collection<String> topicNames(RequestSender kafka) throws Exception {
        return TopicMetadata.all(kafka).stream()
                .filter(topic -> !topic.isInternal())
                .map(MetadataResponseTopic::name)
                .toList();
    }

    /// Formats numbers as `1,2,3`; `-` if there are none.
    public static String formatIds(Collection<Integer> ids) {
        return ids.isEmpty()
                ? "-"
                : String.join(",", ids.stream().map(String::valueOf).toList());
    }

    /// Formats partitions as `bills:0 orders:0,1,2`; `-` if there are none.
    public static String formatPartitions(Collection<TopicPartition> partitions) {
        if (partitions.isEmpty()) return "-";
        var byTopic = new TreeMap<String, List<Integer>>();
        for (var partition : sorted(partitions)) {
            byTopic.computeIfAbsent(partition.topic(), _ -> new ArrayList<>()).add(partition.partition());
        }
        return byTopic.entrySet().stream()
                .map(topic -> topic.getKey() + ":" + formatIds(topic.getValue()))
                .collect(Collectors.joining(" "));
    }

    /// Partitions as a JSON list: `[{"topic":"orders","partition":0}]`.
    public static List<Map<String, @Nullable Object>> toJson(Collection<TopicPartition> partitions) {
        return sorted(partitions).stream()
                .map(partition -> Json.object("topic", partition.topic(), "partition", partition.partition()))
                .toList();
    }

    private static List<TopicPartition> sorted(Collection<TopicPartition> partitions) {
        return partitions.stream().sorted(PartitionOffsets.ORDER).toList();
    }
}
