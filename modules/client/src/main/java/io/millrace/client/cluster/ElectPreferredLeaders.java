package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/// Makes the first replica of partitions their leader again. A partition keeps its leader if that is not possible.
///
/// @param leaders the preferred leader of each partition
public record ElectPreferredLeaders(Map<TopicPartition, Integer> leaders) implements BatchStep {

    /// For the partitions that have another leader or none.
    ///
    /// @param nodes selects preferred leaders
    public static ElectPreferredLeaders of(List<MetadataResponseTopic> topics, IntPredicate nodes) {
        var leaders = new TreeMap<TopicPartition, Integer>(PartitionOffsets.ORDER);
        TopicMetadata.partitions(topics).forEach((partition, state) -> {
            int first = state.replicaNodes().getFirst();
            if (first != state.leaderId() && nodes.test(first)) leaders.put(partition, first);
        });
        return new ElectPreferredLeaders(leaders);
    }

    public Plan toPlan() {
        return leaders.isEmpty() ? Plan.of() : Plan.of(this);
    }

    @Override
    public List<String> descriptions() {
        return BatchStep.lines("elect the preferred leader of ", List.copyOf(leaders.keySet()));
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onCluster(Operation.ALTER));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        elect(kafka);
    }

    /// Runs the step, and returns why elections were refused.
    public Map<TopicPartition, String> elect(RequestSender kafka) throws IOException, InterruptedException {
        return leaders.isEmpty() ? Map.of() : Retries.run(kafka, () -> send(kafka));
    }

    private Map<TopicPartition, String> send(RequestSender kafka) throws IOException, InterruptedException {
        var request = new ElectLeadersRequest.Builder(ElectionType.PREFERRED, leaders.keySet(), kafka.timeoutMs());
        var response = kafka.send(Call.of(request.build().data()));
        ClientException.check(response.errorCode(), null, "the leaders");
        var refusals = new HashMap<TopicPartition, String>();
        ElectLeadersResponse.electLeadersResult(response).forEach((partition, error) -> {
            var code = error.map(Errors::forException).orElse(Errors.NONE);
            if (code == Errors.PREFERRED_LEADER_NOT_AVAILABLE)
                refusals.put(partition, "node %d is not in sync, or is drained".formatted(leaders.get(partition)));
            else if (error.isPresent() && code != Errors.ELECTION_NOT_NEEDED)
                refusals.put(partition, String.valueOf(error.get().getMessage()));
        });
        return refusals;
    }
}
