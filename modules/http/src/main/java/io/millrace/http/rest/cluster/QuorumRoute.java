package io.millrace.http.rest.cluster;

import io.millrace.client.cluster.ClusterState;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.time.Duration;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/// `GET /api/v1/quorum`: how far each node is in the metadata log, the controller first.
public final class QuorumRoute {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private QuorumRoute() {}

    public static RestResponse describe(RestRequest request) throws Problem, IOException, InterruptedException {
        var quorum = ClusterState.describeQuorum(request.kafka(), TIMEOUT);
        long end = quorum.currentVoters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .mapToLong(ReplicaState::logEndOffset)
                .findFirst()
                .orElse(0);
        return RestResponse.json(200, out -> {
            out.startObject().startArray("replicas");
            for (var voter : quorum.currentVoters())
                if (voter.replicaId() == quorum.leaderId()) write(voter, "controller", end, out);
            for (var voter : quorum.currentVoters())
                if (voter.replicaId() != quorum.leaderId()) write(voter, "voter", end, out);
            for (var observer : quorum.observers()) write(observer, "observer", end, out);
            out.endArray().endObject();
        });
    }

    private static void write(ReplicaState replica, String role, long end, JsonOutput out) {
        long lag = Math.max(0, end - replica.logEndOffset());
        out.startObject().field("node", replica.replicaId()).field("role", role).field("lag", lag);
        if (replica.lastFetchTimestamp() < 0) out.nullField("seconds_since_fetch");
        else
            out.field(
                    "seconds_since_fetch",
                    Math.max(0, (System.currentTimeMillis() - replica.lastFetchTimestamp()) / 1000));
        out.endObject();
    }
}
