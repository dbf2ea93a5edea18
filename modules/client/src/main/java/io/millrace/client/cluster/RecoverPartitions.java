package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.NodeMessages;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.model.access.Operation;
import io.millrace.wire.PartitionRecoveryField;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Gives up the records that only stopped nodes have. In each partition without a leader, the largest replica that
/// is up leads; a partition without such a replica starts over on other nodes.
///
/// @param partitions null for all, also those that the client may not see
public record RecoverPartitions(@Nullable List<TopicPartition> partitions) implements BatchStep {

    /// The controller first asks the nodes for their replicas.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public List<String> descriptions() {
        return BatchStep.lines(
                "recover, unless it has a leader: ", partitions == null ? List.of("every partition") : partitions);
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onCluster(Operation.ALTER));
    }

    @Override
    public List<Effect> effects() {
        var text = "an unknown number of records is given up: those that only stopped nodes have";
        return List.of(new Effect.Known(new Cost(Cost.Kind.RECORDS, "partitions without a leader", text, null)));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        recover(kafka);
    }

    /// Runs the step, and returns the partitions that had no leader.
    public List<TopicPartition> recover(RequestSender kafka) throws IOException, InterruptedException {
        var request = PartitionRecoveryField.newRequest(partitions, kafka.timeoutMs());
        var response = kafka.send(Call.of(request.data()), TIMEOUT);
        if (response.errorCode() == Errors.UNSUPPORTED_VERSION.code()) throw olderRelease("the controller");
        ClientException.check(response.errorCode(), null, "the cluster");
        var recovered = new ArrayList<TopicPartition>();
        for (var topic : response.replicaElectionResults()) {
            for (var result : topic.partitionResult()) {
                var partition = new TopicPartition(topic.topic(), result.partitionId());
                var code = Errors.forCode(result.errorCode());
                if (code == Errors.ELECTION_NOT_NEEDED) continue;
                // only a node that ignores the field refuses with Kafka's message
                if (code == Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE
                        && NodeMessages.isStandardText(code, result.errorMessage()))
                    throw olderRelease("node " + kafka.nodeId());
                ClientException.check(result.errorCode(), result.errorMessage(), "partition " + partition);
                recovered.add(partition);
            }
        }
        return recovered;
    }

    private static ClientException olderRelease(String who) {
        return new ClientException(new Failure.Conflict(
                who + " runs a release that cannot recover this",
                "restart the nodes that are up with the release of this command, then try again"));
    }
}
