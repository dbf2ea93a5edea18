package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.request.coordinator.CoordinatorLocation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Sends Kafka requests to the nodes of this cluster, with the rights of a node. Belongs to one event loop.
interface ClusterClient {

    /// The current metadata.
    ClusterImage image();

    /// See [Backup#topicDefaults].
    Map<String, String> topicDefaults();

    /// Empty if the node does not respond in time.
    <R extends ApiMessage> Promise<Optional<R>> send(
            int node, ApiKeys api, int version, ApiMessage request, Class<R> type);

    /// Like [#send], but fails without a response.
    default <R extends ApiMessage> Task<R> ask(int node, int version, ApiMessage request, Class<R> type) {
        return send(node, ApiKeys.forId(request.apiKey()), version, request, type)
                .then(response -> response.map(Task::of).orElse(Task.failed("node " + node + " does not respond")));
    }

    /// Appends a batch to a partition; `NONE` when it is committed.
    Promise<Errors> append(PartitionId partition, ByteBuffer batch);

    /// The node that coordinates a group; empty while there is none.
    default Optional<Integer> coordinatorOf(String group) {
        return CoordinatorLocation.find(image(), TopicNameRules.CONSUMER_OFFSETS, group)
                .map(CoordinatorLocation::node);
    }

    /// The nodes that coordinate groups.
    default List<Integer> coordinators() {
        return image().topic(TopicNameRules.CONSUMER_OFFSETS).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(PartitionState::hasLeader)
                .map(PartitionState::leader)
                .distinct()
                .toList();
    }
}
