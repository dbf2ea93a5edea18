package io.millrace.http.rest.cluster;

import io.millrace.client.cluster.RecoverPartitions;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Plan;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/// `POST /api/v1/partitions/recover`: gives partitions without a leader one that may lack records, as
/// `millrace topic recover-partition` does.
public final class PartitionRecoveryRoute {

    private static final String EXAMPLE = "for example {\"topic\": \"orders\", \"partition\": 0}, or {\"all\": true}";

    private PartitionRecoveryRoute() {}

    /// The response has the partitions that had no leader.
    public static RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var step = RequestJson.parse(request.body().array(), EXAMPLE, json -> {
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
            return new RecoverPartitions(isAll ? null : List.of(new TopicPartition(topic, partition)));
        });
        if (request.flag("dry_run", false)) return DryRun.respond(request, Plan.of(step));
        var recovered = recover(request, step);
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

    /// Partitions with leaders lose nothing, so they need no consent. Without one the controller is not asked
    /// about them, since they may lose their leaders meanwhile.
    private static List<TopicPartition> recover(RestRequest request, RecoverPartitions step)
            throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var image = kafka.image();
        var named = step.partitions();
        var states = named == null
                ? image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .toList()
                : named.stream().flatMap(each -> state(image, each).stream()).toList();
        if (request.query().get(DryRun.ALLOW_LOSS) != null || !states.stream().allMatch(PartitionState::hasLeader)) {
            DryRun.confirm(request, Plan.of(step), Consent.none());
            return step.recover(kafka);
        }
        Plan.of(step).check(kafka, false);
        // the controller says whether the topic or the partition is missing
        return named != null && states.isEmpty() ? step.recover(kafka) : List.of();
    }

    private static Optional<PartitionState> state(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic()).flatMap(topic -> topic.partition(partition.partition()));
    }

    private static Optional<Integer> leader(ClusterImage image, TopicPartition partition) {
        return state(image, partition).filter(PartitionState::hasLeader).map(PartitionState::leader);
    }
}
