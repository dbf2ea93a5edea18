package io.millrace.http.rest.cluster;

import io.millrace.client.Failure;
import io.millrace.client.config.Setting;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;

/// `GET /api/v1/nodes/{node}/settings`: the settings with which a node runs. The node itself leaves out the values
/// of secrets, and checks the permission.
public final class NodeSettingsRoute {

    private NodeSettingsRoute() {}

    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var id = request.parameter("node");
        var node = kafka.image().nodes().stream()
                .filter(each -> id.equals(Integer.toString(each.id())))
                .findFirst()
                .orElseThrow(() -> Problem.of(new Failure.NoSuchNode(id, List.of())));
        if (node.isFenced())
            throw Problem.of(
                    503,
                    "not available now",
                    "node %s is down, and only it knows its settings".formatted(id),
                    "start it");
        var settings = Setting.require(kafka, new ConfigResource(ConfigResource.Type.BROKER, id));
        return RestResponse.json(200, out -> {
            out.startObject().field("node", node.id()).startArray("settings");
            for (var setting : settings)
                out.startObject()
                        .field("name", setting.name())
                        .field("value", setting.value())
                        .field("source", setting.source())
                        .field("secret", setting.isSecret())
                        .field("read_only", setting.isReadOnly())
                        .endObject();
            out.endArray().endObject();
        });
    }
}
