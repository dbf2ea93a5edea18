package io.millrace.http.rest.topic;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.RouteTable;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Creates, changes and deletes topics: `POST /api/v1/topics`, and `PATCH` and `DELETE` of
/// `/api/v1/topics/{topic}`.
public final class TopicChangeRoutes {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private TopicChangeRoutes() {}

    /// `POST topics`.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var spec = TopicSpec.parseNew(request.body().array());
        var configs = new CreatableTopicConfigCollection();
        spec.config()
                .forEach((name, value) ->
                        configs.add(new CreatableTopicConfig().setName(name).setValue(value)));
        var topic = new CreatableTopic()
                .setName(spec.name())
                .setNumPartitions(spec.partitions())
                .setReplicationFactor((short) spec.replicas())
                .setConfigs(configs);
        var response = kafka.send(
                Call.of(new CreateTopicsRequestData()
                        .setTimeoutMs((int) TIMEOUT.toMillis())
                        .setTopics(new CreatableTopicCollection(List.of(topic).iterator()))),
                TIMEOUT);
        var result = response.topics().iterator().next();
        check(result.errorCode(), result.errorMessage(), spec.name());
        return changed(kafka, spec.name(), 201).with("Location", RouteTable.PATH + "topics/" + spec.name());
    }

    /// The response after a change. The client may have less rights to see the topic than to change it.
    private static RestResponse changed(KafkaSession kafka, String name, int status)
            throws IOException, InterruptedException {
        var topic = Optional.of(TopicMetadata.find(kafka, name, false))
                .filter(found -> found.errorCode() == Errors.NONE.code());
        var settings = Setting.ofTopic(kafka, name);
        return RestResponse.json(status, out -> TopicRoutes.writeChanged(name, topic, settings, out));
    }

    /// Changes settings, all or none of them, and then adds partitions.
    public static RestResponse change(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var name = request.parameter("topic");
        var spec = TopicSpec.parseChange(request.body().array());
        boolean addsPartitions = spec.partitions() != TopicSpec.UNCHANGED
                && TopicMetadata.require(kafka, name).partitions().size() != spec.partitions();
        if (addsPartitions) createPartitions(kafka, name, spec.partitions(), true);
        if (!spec.config().isEmpty()) alterConfig(kafka, name, spec.config());
        if (addsPartitions) createPartitions(kafka, name, spec.partitions(), false);
        return changed(kafka, name, 200);
    }

    private static void createPartitions(KafkaSession kafka, String topic, int count, boolean validateOnly)
            throws Problem, IOException, InterruptedException {
        var grown = new CreatePartitionsTopic().setName(topic).setCount(count).setAssignments(null);
        var response = kafka.send(
                Call.of(new CreatePartitionsRequestData()
                        .setTimeoutMs((int) TIMEOUT.toMillis())
                        .setValidateOnly(validateOnly)
                        .setTopics(new CreatePartitionsTopicCollection(
                                List.of(grown).iterator()))),
                TIMEOUT);
        var result = response.results().getFirst();
        check(result.errorCode(), result.errorMessage(), topic);
    }

    private static void alterConfig(KafkaSession kafka, String topic, Map<String, @Nullable String> config)
            throws Problem, IOException, InterruptedException {
        requireExisting(kafka, topic, config);
        var result = Setting.alter(kafka, ConfigResource.Kind.TOPIC, topic, config);
        check(result.errorCode(), result.errorMessage(), topic);
    }

    /// Nodes accept unknown names of settings that are reset, as Kafka does, so a typing error would go unnoticed.
    private static void requireExisting(KafkaSession kafka, String topic, Map<String, @Nullable String> config)
            throws Problem, IOException, InterruptedException {
        if (!config.containsValue(null)) return;
        var settings = Setting.ofTopic(kafka, topic);
        if (settings.isEmpty()) return; // the next request says why
        var known = settings.get().stream().map(Setting::name).collect(Collectors.toSet());
        for (var name : config.keySet())
            if (!known.contains(name))
                throw Problem.of(Errors.INVALID_CONFIG, Optional.of("there is no setting " + name), "topic " + topic);
    }

    /// `DELETE topics/{topic}`.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var name = request.parameter("topic");
        var response = kafka.send(
                Call.of(new DeleteTopicsRequestData()
                        .setTimeoutMs((int) TIMEOUT.toMillis())
                        .setTopics(List.of(new DeleteTopicState().setName(name)))),
                TIMEOUT);
        var result = response.responses().iterator().next();
        check(result.errorCode(), result.errorMessage(), name);
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .startArray("deleted")
                        .value(name)
                        .endArray()
                        .endObject());
    }

    private static void check(short code, @Nullable String message, String topic) throws Problem {
        if (code == Errors.NONE.code()) return;
        throw Problem.of(Errors.forCode(code), Optional.ofNullable(message), "topic " + topic);
    }
}
