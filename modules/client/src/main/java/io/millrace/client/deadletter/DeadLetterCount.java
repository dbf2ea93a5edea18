package io.millrace.client.deadletter;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.jspecify.annotations.Nullable;

/// How many records a dead-letter topic has. They are counted by their offsets, so the markers of transactions count
/// too.
///
/// @param waiting those that were not sent back, with duplicates; null if the user may not know it
public record DeadLetterCount(long records, @Nullable Long waiting) {

    /// Of the dead-letter topics of share groups, and the topics whose names say that they have dead letters.
    public static Map<String, DeadLetterCount> ofAllTopics(RequestSender kafka)
            throws IOException, InterruptedException {
        var topics = TopicMetadata.all(kafka);
        var settings =
                settingsOf(kafka, topics.stream().map(topic -> topic.name()).toList());
        var found = new TreeMap<String, DeadLetterCount>();
        for (var topic : topics) {
            if (!DeadLetterSelection.isDeadLetterTopic(topic.name(), settings.get(topic.name()))) continue;
            var firsts = OffsetLookup.findAvailable(kafka, topic, OffsetLookup.EARLIEST);
            var ends = OffsetLookup.findAvailable(kafka, topic, OffsetLookup.LATEST);
            found.put(
                    topic.name(),
                    of(firsts, ends, RedriveProgress.readIfPermitted(kafka, topic.name(), firsts.keySet())));
        }
        return found;
    }

    /// [DeadLetterSelection#TOPIC_SETTING] of each topic, where the user may see it.
    private static Map<String, String> settingsOf(RequestSender kafka, List<String> topics)
            throws IOException, InterruptedException {
        var request = new DescribeConfigsRequestData();
        for (var topic : topics)
            request.resources()
                    .add(new DescribeConfigsResource()
                            .setResourceType(ConfigResource.Type.TOPIC.id())
                            .setResourceName(topic)
                            .setConfigurationKeys(List.of(DeadLetterSelection.TOPIC_SETTING)));
        var settings = new TreeMap<String, String>();
        for (var result : kafka.send(Call.of(request)).results())
            for (var setting : result.configs()) settings.put(result.resourceName(), setting.value());
        return settings;
    }

    /// @param firsts   the first offset of each partition. Partitions without a first offset or an end do not count
    /// @param ends     the offset after the last record of each partition
    /// @param progress what was sent back, by partition; null if the user may not know it
    public static DeadLetterCount of(
            Map<Integer, Long> firsts, Map<Integer, Long> ends, @Nullable Map<Integer, RedriveProgress> progress) {
        long records = 0;
        long done = 0;
        for (var partition : firsts.entrySet()) {
            long first = partition.getValue();
            long end = ends.getOrDefault(partition.getKey(), 0L);
            records += Math.max(0, end - first);
            if (progress != null)
                done += progress.getOrDefault(partition.getKey(), RedriveProgress.none())
                        .countDone(first, end);
        }
        return new DeadLetterCount(records, progress == null ? null : records - done);
    }
}
