package io.millrace.broker.admin;

import io.millrace.metadata.command.ControllerResponse.GrownTopic;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.PartitionHeapCheck;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// CreatePartitions, versions 0 to 3: adds partitions to topics. The response is sent when the new partitions are
/// committed and can be used on this node.
public final class CreatePartitionsHandler
        implements ApiHandler<CreatePartitionsRequestData, CreatePartitionsResponseData> {

    private static final int FIRST_VERSION_WITH_STRICT_QUOTA = 3;

    /// A check asks about every queue that is ordered by key, so the checks of further topics wait.
    private static final int MAX_CHECKS_AT_A_TIME = 16;

    /// Finds out why a topic cannot grow to `count` partitions now, for a reason that the controller does not
    /// know.
    @FunctionalInterface
    public interface Check {
        Promise<Optional<String>> findObstacle(Shard caller, String topic, int count);
    }

    private final Quorum quorum;
    private final Check keyOrder;
    private final Check splitting;
    private final MetadataBarrier barrier;

    /// @param keyOrder  checks a growth that reorders keys
    /// @param splitting checks a growth in key order
    public CreatePartitionsHandler(Quorum quorum, MetadataBarrier barrier, Check keyOrder, Check splitting) {
        this.quorum = quorum;
        this.barrier = barrier;
        this.keyOrder = keyOrder;
        this.splitting = splitting;
    }

    @Override
    public Promise<CreatePartitionsResponseData> handle(RequestContext context, CreatePartitionsRequestData request) {
        var limiter = new ConcurrencyLimiter(MAX_CHECKS_AT_A_TIME);
        var checks = request.topics().stream()
                .map(topic -> limiter.submit(() -> findObstacle(context, topic), Optional::<String>empty))
                .toList();
        return Promise.allOf(checks).flatMap(obstacles -> create(context, request, obstacles.iterator()));
    }

    private Promise<Optional<String>> findObstacle(RequestContext context, CreatePartitionsTopic topic) {
        var check = newPartitions(topic).keepsOrder(context.image()) ? splitting : keyOrder;
        return check.findObstacle(context.shard(), topic.name(), topic.count());
    }

    /// @param obstacles one for each topic of the request
    private Promise<CreatePartitionsResponseData> create(
            RequestContext context, CreatePartitionsRequestData request, Iterator<Optional<String>> obstacles) {
        var requested = new ArrayList<NewPartitions>();
        var refused = new ArrayList<GrownTopic>();
        var heap = new PartitionHeapCheck(context.shard());
        for (var topic : request.topics()) {
            var code = Errors.THROTTLING_QUOTA_EXCEEDED;
            var obstacle = obstacles.next();
            if (obstacle.isPresent())
                refused.add(new GrownTopic(topic.name(), Errors.POLICY_VIOLATION, obstacle.get()));
            else if (!fits(context, heap, topic))
                refused.add(new GrownTopic(topic.name(), Errors.POLICY_VIOLATION, PartitionHeapCheck.REFUSAL));
            else if (request.validateOnly() || hasQuota(context, topic)) requested.add(newPartitions(topic));
            else refused.add(new GrownTopic(topic.name(), code, code.message()));
        }
        if (requested.isEmpty()) return Promise.completed(response(context, refused));
        var command = new CreatePartitions(requested, context.image().topics().size(), request.validateOnly());
        return quorum.submit(command, context.shard().loop(), context.requester())
                .flatMap(result -> {
                    if (!(result instanceof PartitionsCreated(var topics))) {
                        var unanswered = requested.stream()
                                .map(topic -> new GrownTopic(topic.topic(), Errors.NOT_CONTROLLER, null));
                        return Promise.completed(response(
                                context,
                                Stream.concat(refused.stream(), unanswered).toList()));
                    }
                    var ids = topics.stream()
                            .filter(topic -> topic.code() == Errors.NONE)
                            .flatMap(topic -> quorum.image().topic(topic.name()).stream())
                            .map(topic -> topic.id())
                            .toList();
                    var all = Stream.concat(refused.stream(), topics.stream()).toList();
                    return barrier.whenUsable(context.shard(), ids).map(_ -> response(context, all));
                });
    }

    private static boolean fits(RequestContext context, PartitionHeapCheck heap, CreatePartitionsTopic topic) {
        return context.image()
                .topic(topic.name())
                .map(existing -> heap.tryAdmit(
                        topic.count() - existing.partitions().size(),
                        existing.partitions().getFirst().replicas().size()))
                .orElse(true);
    }

    private static boolean hasQuota(RequestContext context, CreatePartitionsTopic topic) {
        int before = context.image()
                .topic(topic.name())
                .map(existing -> existing.partitions().size())
                .orElse(topic.count()); // the controller refuses it
        return PartitionChangeQuota.tryCreate(context, FIRST_VERSION_WITH_STRICT_QUOTA, topic.count() - before);
    }

    private static NewPartitions newPartitions(CreatePartitionsTopic topic) {
        var assignments = topic.assignments() == null
                ? null
                : topic.assignments().stream()
                        .map(assignment -> assignment.brokerIds())
                        .toList();
        return new NewPartitions(topic.name(), topic.count(), assignments, PrivateTag.KEEP_ORDER.isIn(topic));
    }

    private static CreatePartitionsResponseData response(RequestContext context, List<GrownTopic> topics) {
        return new CreatePartitionsResponseData()
                .setResults(topics.stream()
                        .map(topic -> new CreatePartitionsTopicResult()
                                .setName(topic.name())
                                .setErrorCode(context.countError(topic.code()).code())
                                .setErrorMessage(ErrorMessages.shorten(topic.message())))
                        .toList());
    }
}
