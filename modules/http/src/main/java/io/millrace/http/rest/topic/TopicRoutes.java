package io.millrace.http.rest.topic;

import io.millrace.client.FieldNames;
import io.millrace.client.KafkaSession;
import io.millrace.client.cluster.PartitionHealth;
import io.millrace.client.config.Owners;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.PartitionSizes;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.ListPage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import io.millrace.json.JsonOutput;
import io.millrace.model.owner.OwnedObject;
import io.millrace.wire.TopicOverviewField;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// `GET /api/v1/topics` and `GET /api/v1/topics/{topic}`: the topics with their partitions, sizes and settings.
public final class TopicRoutes {

    public static final Set<String> LIST_PARAMETERS = Set.of("after", "max", "names", "sizes", "counts");

    private TopicRoutes() {}

    /// `GET topics`: a summary of each topic.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        boolean wantsSizes = request.flag("sizes", true);
        var names = request.option("names");
        var all = names.isPresent()
                ? TopicMetadata.among(kafka, List.of(names.get().split(",", -1)))
                : TopicMetadata.overview(kafka);
        var page = ListPage.of(request, all, MetadataResponseTopic::name);
        boolean wantsCounts = request.flag("counts", false);
        List<MetadataResponseTopic> complete =
                wantsSizes || wantsCounts ? TopicMetadata.complete(kafka, page.items()) : List.of();
        var sizes = PartitionSizes.of(kafka, wantsSizes ? complete : List.of());
        var counts = countOffsets(kafka, wantsCounts ? complete : List.of());
        return RestResponse.json(200, out -> {
            out.startObject().startArray("topics");
            for (var topic : page.items()) {
                writeSummary(topic, out.startObject());
                var health = PartitionHealth.ofMetadata(topic.partitions());
                out.field("offline_partitions", health.offline())
                        .field("under_replicated_partitions", health.underReplicated())
                        .optionalField("size_bytes", sizes.ofTopic(topic.name()));
                if (wantsCounts) out.optionalField("max_messages", Optional.ofNullable(counts.get(topic.name())));
                out.endObject();
            }
            page.endObject(out.endArray());
        });
    }

    /// The number of offsets in each topic. Views are left out, and so are topics with a leader that does not
    /// respond.
    private static Map<String, Long> countOffsets(KafkaSession kafka, List<MetadataResponseTopic> topics)
            throws IOException, InterruptedException {
        var stored = topics.stream()
                .filter(topic -> kafka.image().view(topic.name()).isEmpty())
                .toList();
        var partitions = TopicMetadata.partitions(stored).keySet();
        if (partitions.isEmpty()) return Map.of();
        var firsts = new PartitionOffsets(kafka).findReachable(partitions, OffsetLookup.EARLIEST);
        var ends = new PartitionOffsets(kafka).findReachable(firsts.keySet(), OffsetLookup.LATEST);
        var counts = new HashMap<String, Long>();
        ends.forEach((partition, end) ->
                counts.merge(partition.topic(), Math.max(0, end - firsts.getOrDefault(partition, end)), Long::sum));
        for (var partition : partitions) if (!ends.containsKey(partition)) counts.remove(partition.topic());
        return counts;
    }

    /// `GET topics/{topic}`: a topic with its partitions and settings.
    public static RestResponse describe(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var topic = TopicMetadata.require(kafka, request.parameter("topic"));
        var sizes = PartitionSizes.of(kafka, List.of(topic));
        var earliest = OffsetLookup.findAvailable(kafka, topic, OffsetLookup.EARLIEST);
        var latest = OffsetLookup.findAvailable(kafka, topic, OffsetLookup.LATEST);
        var settings = Setting.ofTopic(kafka, topic.name());
        var writers = KeyWriters.of(kafka, topic, latest::containsKey);
        var owner = Owners.of(kafka, OwnedObject.topic(topic.name()));
        return RestResponse.json(200, out -> {
            writeSummary(topic, out.startObject());
            owner.ifPresent(name -> out.field("owner", name));
            out.optionalField("size_bytes", sizes.ofTopic(topic.name())).startArray("partitions");
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                writeReplicas(partition, out.startObject());
                out.optionalField("earliest_offset", Optional.ofNullable(earliest.get(index)))
                        .optionalField("latest_offset", Optional.ofNullable(latest.get(index)))
                        .optionalField("size_bytes", sizes.ofPartition(topic.name(), index))
                        .endObject();
            }
            out.endArray().startArray("held_by");
            for (var held : sizes.heldRecords(topic.name()))
                out.startObject()
                        .field("group_id", held.group())
                        .field("messages", held.count())
                        .endObject();
            out.endArray()
                    .jsonField("splits", Json.toJson(writers.keys().splitsToJson(FieldNames.SNAKE_CASE)))
                    .jsonField("key_conflicts", Json.toJson(writers.conflictsToJson()));
            writeConfig(settings, out);
            writeSettings(settings, out);
            out.endObject();
        });
    }

    /// The topic as it is after a change, without what changes all the time.
    ///
    /// @param topic empty if the client may change, but not describe it
    static void writeChanged(
            String name, Optional<MetadataResponseTopic> topic, Optional<List<Setting>> settings, JsonOutput out) {
        topic.ifPresentOrElse(
                found -> {
                    writeSummary(found, out);
                    out.startArray("partitions");
                    for (var partition : found.partitions()) {
                        writeReplicas(partition, out.startObject());
                        out.endObject();
                    }
                    out.endArray();
                },
                () -> out.field("name", name).field("topic", name));
        writeConfig(settings, out);
    }

    private static void writeSummary(MetadataResponseTopic topic, JsonOutput out) {

        out.field("name", topic.name())
                .field("topic", topic.name())
                .field("topic_id", topic.topicId().toString())
                .field("internal", topic.isInternal())
                .field("num_partitions", TopicOverviewField.partitionCount(topic))
                .field("replication_factor", TopicMetadata.replicationFactor(topic));
    }

    private static void writeReplicas(MetadataResponsePartition partition, JsonOutput out) {
        out.field("partition", partition.partitionIndex())
                .optionalField("leader", Optional.of(partition.leaderId()).filter(leader -> leader >= 0))
                .field("replicas", partition.replicaNodes())
                .field("isr", partition.isrNodes());
    }

    /// The topic's own settings, as a request can have them.
    private static void writeConfig(Optional<List<Setting>> settings, JsonOutput out) {
        if (settings.isEmpty()) {
            out.nullField("config");
            return;
        }
        out.startObject("config");
        for (var setting : settings.get())
            if (setting.source().equals(Setting.TOPIC)) out.field(setting.name(), setting.value());
        out.endObject();
    }

    private static void writeSettings(Optional<List<Setting>> settings, JsonOutput out) {
        if (settings.isEmpty()) {
            out.nullField("settings");
            return;
        }
        out.startArray("settings");
        for (var setting : settings.get())
            out.startObject()
                    .field("name", setting.name())
                    .field("value", setting.value())
                    .field("source", setting.source())
                    .field("documentation", setting.documentation())
                    .endObject();
        out.endArray();
    }
}
