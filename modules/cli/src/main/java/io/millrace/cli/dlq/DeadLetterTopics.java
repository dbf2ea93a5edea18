package io.millrace.cli.dlq;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.deadletter.DeadLetterCount;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Finds the dead-letter topics of a cluster.
final class DeadLetterTopics {

    /// The settings of how many topics are read at once. Each has some thousand bytes of them.
    private static final int TOPICS_PER_REQUEST = 200;

    private DeadLetterTopics() {}

    /// Finds them by name.
    static Map<String, DeadLetterCount> count(Admin admin) throws Exception {
        var found = new TreeMap<String, DeadLetterCount>();
        var lookup = new PartitionOffsets(ClusterAdmin.kafka(admin));
        for (var topic : TopicQueries.describeExisting(admin, find(admin))) {
            var partitions = TopicQueries.partitions(topic, Set.of());
            var firsts = byNumber(lookup.find(partitions, OffsetLookup.EARLIEST));
            var ends = byNumber(lookup.find(partitions, OffsetLookup.LATEST));
            found.put(topic.name(), DeadLetterCount.of(firsts, ends, progress(admin, topic.name())));
        }
        return found;
    }

    private static Map<Integer, Long> byNumber(Map<TopicPartition, Long> offsets) {
        var byNumber = new TreeMap<Integer, Long>();
        offsets.forEach((partition, offset) -> byNumber.put(partition.partition(), offset));
        return byNumber;
    }

    /// Null if the user may not know it.
    private static @Nullable Map<Integer, RedriveProgress> progress(Admin admin, String topic) throws Exception {
        try {
            return RedriveOffsets.read(admin, topic);
        } catch (GroupAuthorizationException _) {
            return null;
        }
    }

    /// Reads the settings of those topics only whose names do not say it.
    private static Set<String> find(Admin admin) throws Exception {
        var found = new TreeSet<String>();
        var others = new ArrayList<String>();
        for (var topic : TopicQueries.topicNames(admin))
            (DeadLetterSelection.isDeadLetterTopic(topic, null) ? found : others).add(topic);
        for (int i = 0; i < others.size(); i += TOPICS_PER_REQUEST) {
            var some = others.subList(i, Math.min(others.size(), i + TOPICS_PER_REQUEST));
            found.addAll(findEnabled(admin, some));
        }
        return found;
    }

    private static List<String> findEnabled(Admin admin, List<String> topics) throws Exception {
        var resources = topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        var enabled = new ArrayList<String>();
        for (var described : admin.describeConfigs(resources).values().entrySet())
            if (isEnabled(described.getKey().name(), described.getValue()))
                enabled.add(described.getKey().name());
        return enabled;
    }

    /// False if the user may not see the settings of the topic, or it was deleted meanwhile.
    private static boolean isEnabled(String topic, KafkaFuture<Config> settings) throws Exception {
        try {
            var setting = AdminCommand.await(settings).get(DeadLetterSelection.TOPIC_SETTING);
            return setting != null && DeadLetterSelection.isDeadLetterTopic(topic, setting.value());
        } catch (TopicAuthorizationException | UnknownTopicOrPartitionException _) {
            return false;
        }
    }
}
