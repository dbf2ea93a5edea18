package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.config.SpellingSuggestion;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Queries about topics and their partitions, and how partitions are printed.
public final class TopicQueries {

    private TopicQueries() {}

    /// Describes those of the topics that exist, ordered by name.
    public static List<TopicDescription> describeExisting(Admin admin, Collection<String> names) throws Exception {
        var found = new ArrayList<TopicDescription>();
        for (var response : admin.describeTopics(names).topicNameValues().entrySet()) {
            try {
                found.add(AdminCommand.await(response.getValue()));
            } catch (TopicAuthorizationException _) {
                // the Admin client does not name the topic
                throw new TopicAuthorizationException(Set.of(response.getKey()));
            } catch (UnknownTopicOrPartitionException _) {
                // Does not exist: left out of the result.
            }
        }
        found.sort(Comparator.comparing(TopicDescription::name));
        return found;
    }

    /// Describes all topics, internal ones included.
    public static List<TopicDescription> describeAll(Admin admin) throws Exception {
        var listed = admin.listTopics(new ListTopicsOptions().listInternal(true));
        return describeExisting(admin, AdminCommand.await(listed.names()));
    }

    /// Describes one topic; fails with a hint if it does not exist.
    public static TopicDescription describe(Admin admin, String name) throws Exception {
        var found = describeExisting(admin, List.of(name));
        if (found.isEmpty()) throw notFound(name, topicNames(admin));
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
        return notFound(name, known, "create it with: millrace topic create " + name);
    }

    /// @param defaultHint what to do if no other topic has a similar name
    public static CommandException notFound(String name, Collection<String> known, String defaultHint) {
        var hint = SpellingSuggestion.suggestWord(name, known)
                .map(near -> "did you mean: " + near)
                .orElse(defaultHint);
        return CommandException.notFound("topic " + name + " does not exist", hint);
    }

    /// The partitions of `topic` with the numbers `selected`, in order; all partitions if it is empty.
    public static Set<TopicPartition> partitions(TopicDescription topic, Set<Integer> selected)
            throws CommandException {
        int count = topic.partitions().size();
        for (int partition : selected) {
            if (partition < 0 || partition >= count) throw partitionNotFound(topic.name(), partition, count);
        }
        return topic.partitions().stream()
                .map(TopicPartitionInfo::partition)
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
                "see them with: millrace topic describe " + name);
    }

    public static Collection<String> topicNames(Admin admin) throws Exception {
        return AdminCommand.await(admin.listTopics().names());
    }

    /// The replication factor: the number of replicas of the first partition.
    public static int replicationFactor(TopicDescription topic) {
        return topic.partitions().isEmpty()
                ? 0
                : topic.partitions().getFirst().replicas().size();
    }

    public static boolean hasLeader(TopicPartitionInfo partition) {
        return partition.leader() != null && !partition.leader().isEmpty();
    }

    public static List<Integer> nodeIds(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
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
