package io.millrace.http.rest.cluster;

import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.QuorumReplica;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// `GET /api/v1/quorum`: how far each node is in the metadata log, the controller first.
public final class QuorumRoute {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private QuorumRoute() {}

    public static RestResponse describe(RestRequest request) throws Problem, IOException, InterruptedException {
        var quorum = ClusterState.describeQuorum(request.kafka(), TIMEOUT);
        return RestResponse.json(200, out -> {
            out.startObject().startArray("replicas");
            for (var replica : QuorumReplica.of(quorum)) write(replica, out);
            out.endArray().endObject();
        });
    }

    private static void write(QuorumReplica replica, JsonOutput out) {
        out.startObject()
                .field("node", replica.node())
                .field("role", replica.role().name().toLowerCase(Locale.ROOT))
                .optionalField("lag", Optional.ofNullable(replica.lag()))
                .optionalField(
                        "seconds_since_fetch",
                        Optional.ofNullable(replica.lastContactMs()).map(ms -> ms / 1000))
                .endObject();
    }
}
