package io.millrace.request.coordinator;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.RequestContext;
import java.util.Optional;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/// FindCoordinator, versions 0 to 6: returns the leader of the partition that stores the records of a group or
/// transactional id, or the state of a share group in a partition. The first request creates the internal topic.
public final class FindCoordinatorHandler
        implements ApiHandler<FindCoordinatorRequestData, FindCoordinatorResponseData> {

    private static final int FIRST_VERSION_WITH_SEVERAL_KEYS = 4;
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final byte SHARE = 2;
    private static final int FIRST_VERSION_WITH_SHARE = 6;

    private final AutoTopicCreator topicCreator;

    public FindCoordinatorHandler(AutoTopicCreator topicCreator) {
        this.topicCreator = topicCreator;
    }

    @Override
    public Promise<FindCoordinatorResponseData> handle(RequestContext context, FindCoordinatorRequestData request) {
        return createTopic(context, request).map(code -> {
            if (context.version() < FIRST_VERSION_WITH_SEVERAL_KEYS)
                return singleResponse(find(context, request.keyType(), request.key(), code));
            var response = new FindCoordinatorResponseData();
            for (var key : request.coordinatorKeys()) {
                response.coordinators().add(find(context, request.keyType(), key, code));
            }
            return response;
        });
    }

    /// Creates the topic of this kind of coordinator, unless it exists. `NONE` if it exists afterwards.
    private Promise<Errors> createTopic(RequestContext context, FindCoordinatorRequestData request) {
        var topic = topicOf(request.keyType());
        boolean isValid = request.keyType() != SHARE
                || (context.version() >= FIRST_VERSION_WITH_SHARE
                        && request.coordinatorKeys().stream().anyMatch(FindCoordinatorHandler::isShareKey));
        if (topic.isEmpty() || !isValid) return Promise.completed(Errors.INVALID_REQUEST);
        return topicCreator
                .createInternal(context.shard(), topic.get())
                .map(code -> code == Errors.NONE ? Errors.NONE : Errors.COORDINATOR_NOT_AVAILABLE);
    }

    private static Optional<String> topicOf(byte keyType) {
        return switch (keyType) {
            case GROUP -> Optional.of(TopicNameRules.CONSUMER_OFFSETS);
            case TRANSACTION -> Optional.of(TopicNameRules.TRANSACTION_STATE);
            case SHARE -> Optional.of(TopicNameRules.SHARE_GROUP_STATE);
            default -> Optional.empty();
        };
    }

    private static boolean isShareKey(String key) {
        return SharePartition.ofCoordinatorKey(key).isPresent();
    }

    private Coordinator find(RequestContext context, byte keyType, String key, Errors code) {
        if (code != Errors.NONE) return notFound(context, key, code);
        if (keyType == SHARE && !isShareKey(key)) return notFound(context, key, Errors.INVALID_REQUEST);
        var image = context.image();
        var partition = topicOf(keyType)
                .flatMap(image::topic)
                .flatMap(topic -> topic.partition(
                        CoordinatorRuntime.partitionOf(key, topic.partitions().size())));
        var leader = partition
                .filter(state -> context.shard().leaderForClients(state) != PartitionState.NO_LEADER)
                .flatMap(state -> image.node(state.leader()));
        var endpoint = leader.flatMap(node -> node.endpoint(context.connection().listenerName()));
        if (leader.isEmpty() || endpoint.isEmpty()) return notFound(context, key, Errors.COORDINATOR_NOT_AVAILABLE);
        return found(key, leader.get().id(), endpoint.get());
    }

    private static Coordinator found(String key, int node, Endpoint endpoint) {
        return new Coordinator()
                .setKey(key)
                .setNodeId(node)
                .setHost(endpoint.host())
                .setPort(endpoint.port());
    }

    /// The response for a group, transactional id or share partition without a coordinator that the client may use.
    public static Coordinator notFound(RequestContext context, String key, Errors code) {
        return new Coordinator()
                .setKey(key)
                .setErrorCode(context.countError(code).code())
                .setNodeId(-1)
                .setHost("")
                .setPort(-1);
    }

    private static FindCoordinatorResponseData singleResponse(Coordinator coordinator) {
        return new FindCoordinatorResponseData()
                .setErrorCode(coordinator.errorCode())
                .setErrorMessage(Errors.forCode(coordinator.errorCode()).message())
                .setNodeId(coordinator.nodeId())
                .setHost(coordinator.host())
                .setPort(coordinator.port());
    }
}
