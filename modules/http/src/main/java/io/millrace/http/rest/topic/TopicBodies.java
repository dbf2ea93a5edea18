package io.millrace.http.rest.topic;

import io.millrace.client.topic.TopicSpec;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.json.JsonFields;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the bodies of requests that create and change topics.
final class TopicBodies {

    private static final String NEW_TOPIC = "for example {\"name\": \"orders\", \"num_partitions\": 3,"
            + " \"replication_factor\": 3, \"config\": {\"retention.ms\": 3600000}}";
    private static final String CHANGE =
            "for example {\"num_partitions\": 6, \"config\": {\"retention.ms\": 3600000, \"cleanup.policy\": null}}";

    /// @param keepsOrder whether keys are to stay in order if the topic grows; null if that is not said
    record Change(TopicSpec topic, @Nullable Boolean keepsOrder) {}

    private TopicBodies() {}

    /// The body of a request that creates a topic.
    static TopicSpec parseNew(byte[] body) throws Problem {
        return RequestJson.parse(body, NEW_TOPIC, json -> {
            var spec = read(json, "", true).topic();
            if (spec.name().isEmpty()) throw json.invalid("the name of the topic is missing");
            return spec;
        });
    }

    /// The body of a request that changes a topic.
    static Change parseChange(String topic, byte[] body) throws Problem {
        return RequestJson.parse(body, CHANGE, json -> read(json, topic, false));
    }

    private static Change read(JsonFields<Problem> json, String path, boolean isNew) throws Problem {
        var topic = path;
        Integer partitions = null;
        Integer replicas = null;
        Boolean keepsOrder = null;
        var config = new LinkedHashMap<String, @Nullable String>();
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            if (!isNew && name.equals("replication_factor"))
                throw Problem.invalid(
                        "the number of replicas cannot be changed here", "see millrace topic alter --replicas");
            if (!isNew && (name.equals("name") || name.equals("topic"))) throw json.invalid("a topic keeps its name");
            switch (name) {
                case "name", "topic" -> topic = json.text();
                case "num_partitions" -> partitions = count(json, Integer.MAX_VALUE);
                case "replication_factor" -> replicas = count(json, Short.MAX_VALUE);
                case "keep_order" -> {
                    if (isNew) throw json.unknownField();
                    keepsOrder = json.isNull() ? null : Boolean.valueOf(json.flag());
                }
                case "config" -> readConfig(json, config);
                default -> throw json.unknownField();
            }
        }
        if (Boolean.TRUE.equals(keepsOrder) && partitions == null)
            throw json.invalid("keep_order needs num_partitions");
        return new Change(new TopicSpec(topic, partitions, replicas, config), keepsOrder);
    }

    private static @Nullable Integer count(JsonFields<Problem> json, int max) throws Problem {
        return json.isNull() ? null : Integer.valueOf((int) json.number(max));
    }

    private static void readConfig(JsonFields<Problem> json, Map<String, @Nullable String> config) throws Problem {
        if (json.isNull()) return;
        json.startObject();
        for (var name = json.nextField(); name != null; name = json.nextField())
            config.put(name, json.isNull() ? null : json.setting());
    }
}
