package io.millrace.http.rest.cluster;

import io.millrace.client.Call;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.wire.PartitionRecoveryField;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `POST /api/v1/partitions/recover`: gives partitions without a leader one that may lack records, as
/// `millrace topic recover-partition` does.
public final class PartitionRecoveryRoute {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String EXAMPLE = "for example {\"topic\": \"orders\", \"partition\": 0}, or {\"all\": true}";

    private PartitionRecoveryRoute() {}

    /// The response has the partitions that had no leader.
    public static RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var selected = RequestJson.parse(request.body().array(), EXAMPLE, json -> {
            var topic = "";
            int partition = -1;
            boolean isAll = false;
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "topic" -> topic = json.text();
                    case "partition" -> partition = (int) json.number(Integer.MAX_VALUE);
                    case "all" -> isAll = json.flag();
                    default -> throw json.unknownField();
                }
            }
            if (isAll ? !topic.isEmpty() || partition >= 0 : topic.isEmpty() || partition < 0)
                throw json.invalid("either topic and partition are needed, or all");
            return isAll ? List.<TopicPartition>of() : List.of(new TopicPartition(topic, partition));
        });
        var response = kafka.send(
                Call.of(PartitionRecoveryField.newRequest(
                                        selected.isEmpty() ? null : selected, (int) TIMEOUT.toMillis())
                                .data())
                        .withVersion(PartitionRecoveryField.VERSION),
                TIMEOUT);
        var recovered = recoveredPartitions(response);
        var image = kafka.image();
        return RestResponse.json(200, out -> {
            out.startObject().startArray("partitions");
            for (var partition : recovered)
                out.startObject()
                        .field("topic", partition.topic())
                        .field("partition", partition.partition())
                        .optionalField("leader", leader(image, partition))
                        .endObject();
            out.endArray().endObject();
        });
    }

    private static List<TopicPartition> recoveredPartitions(ElectLeadersResponseData response) throws Problem {
        if (response.errorCode() != Errors.NONE.code())
            throw Problem.of(Errors.forCode(response.errorCode()), Optional.empty(), "the cluster");
        var recovered = new ArrayList<TopicPartition>();
        for (var topic : response.replicaElectionResults()) {
            for (var result : topic.partitionResult()) {
                var partition = new TopicPartition(topic.topic(), result.partitionId());
                var code = Errors.forCode(result.errorCode());
                if (code == Errors.NONE) recovered.add(partition);
                else if (code != Errors.ELECTION_NOT_NEEDED)
                    throw Problem.of(code, Optional.ofNullable(result.errorMessage()), "partition " + partition);
            }
        }
        return recovered;
    }

    private static Optional<Integer> leader(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic())
                .flatMap(topic -> topic.partition(partition.partition()))
                .filter(PartitionState::hasLeader)
                .map(PartitionState::leader);
    }
}
