package io.millrace.client.deadletter;

import io.millrace.client.BatchedQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// How many records a dead-letter topic has. They are counted by their offsets, so the markers of transactions count
/// too.
///
/// @param waiting those that were not sent back, with duplicates; null if the user may not know it
public record DeadLetterCount(long records, @Nullable Long waiting) {

    /// Of the dead-letter topics of share groups, and the topics whose names say that they have dead letters.
    ///
    /// @param mayLeaveOut whether a partition whose leader does not respond is left out, instead of being an error
    public static Map<String, DeadLetterCount> ofAllTopics(RequestSender kafka, boolean mayLeaveOut)
            throws IOException, InterruptedException {
        var all = TopicMetadata.names(kafka);
        var settings = settingsOf(kafka, all);
        var names = all.stream()
                .filter(name -> DeadLetterSelection.isDeadLetterTopic(name, settings.get(name)))
                .toList();
        var topics = TopicMetadata.among(kafka, names);
        var counts = BatchedQueries.run(kafka, topics, (batched, topic) -> {
            var firsts = offsets(batched, topic, OffsetLookup.EARLIEST, mayLeaveOut);
            var ends = offsets(batched, topic, OffsetLookup.LATEST, mayLeaveOut);
            return of(firsts, ends, RedriveProgress.readIfPermitted(batched, topic.name(), firsts.keySet()));
        });
        var found = new TreeMap<String, DeadLetterCount>();
        for (int i = 0; i < topics.size(); i++) found.put(topics.get(i).name(), counts.get(i));
        return found;
    }

    private static Map<Integer, Long> offsets(
            RequestSender kafka, MetadataResponseTopic topic, long timestamp, boolean mayLeaveOut)
            throws IOException, InterruptedException {
        if (mayLeaveOut) return OffsetLookup.findAvailable(kafka, topic, timestamp);
        var partitions =
                topic.partitions().stream().map(each -> each.partitionIndex()).toList();
        return OffsetLookup.find(kafka, topic.name(), partitions, timestamp);
    }

    /// [DeadLetterSelection#TOPIC_SETTING] of each topic. Outside a node, only where the user may see its settings.
    private static Map<String, String> settingsOf(RequestSender kafka, List<String> topics)
            throws IOException, InterruptedException {
        var key = DeadLetterSelection.TOPIC_SETTING;
        var values = new TreeMap<String, String>();
        var image = kafka.localImage().orElse(null);
        if (image == null)
            Setting.ofTopics(kafka, topics, List.of(key))
                    .forEach((topic, settings) ->
                            values.put(topic, Setting.values(settings).getOrDefault(key, "")));
        else
            for (var topic : topics)
                values.put(topic, image.config(ConfigResource.topic(topic)).getOrDefault(key, ""));
        return values;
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
