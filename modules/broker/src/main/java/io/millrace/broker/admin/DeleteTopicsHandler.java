package io.millrace.broker.admin;

import io.millrace.metadata.command.ControllerResponse.DeletedTopic;
import io.millrace.metadata.command.ControllerResponse.TopicsDeleted;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.tiering.report.SafeDeletions;
import io.millrace.wire.KeyedLists;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.UndoObstacleOperation;
import io.millrace.wire.operation.UndoObstacleOperation.Obstacle;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// DeleteTopics, versions 1 to 6: deletes topics by name, from version 6 on also by id. The response is sent when
/// every event loop of this node has applied the deletion, so that the client can create the topics again at once.
public final class DeleteTopicsHandler implements ApiHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> {

    static final String HIDDEN_PROBLEM = "the node's log says why";

    private static final int FIRST_VERSION_WITH_STRICT_QUOTA = 5;

    private final Quorum quorum;
    private final MetadataBarrier barrier;
    private final SafeDeletions deletions;
    private final boolean mayDeleteTopics;

    /// @param mayDeleteTopics the value of `delete.topic.enable`
    public DeleteTopicsHandler(
            Quorum quorum, MetadataBarrier barrier, SafeDeletions deletions, boolean mayDeleteTopics) {
        this.deletions = deletions;
        this.quorum = quorum;
        this.barrier = barrier;
        this.mayDeleteTopics = mayDeleteTopics;
    }

    @Override
    public Promise<DeleteTopicsResponseData> handle(RequestContext context, DeleteTopicsRequestData request) {
        var requested = requestedTopics(request);
        if (request.topics().stream().anyMatch(DeleteTopicsHandler::hasNameAndId)) {
            return Promise.completed(refused(context, requested, Errors.INVALID_REQUEST));
        }
        if (!mayDeleteTopics) return Promise.completed(refused(context, requested, Errors.TOPIC_DELETION_DISABLED));
        var allowed = new ArrayList<TopicRef>();
        var refused = new ArrayList<TopicRef>();
        for (var topic : requested) (hasQuota(context, topic) ? allowed : refused).add(topic);
        var overQuota = results(refused, Errors.THROTTLING_QUOTA_EXCEEDED);
        if (allowed.isEmpty() && !refused.isEmpty()) return Promise.completed(response(context, overQuota));
        var image = context.image();
        var saved = new LinkedHashMap<TopicRef, Uuid>();
        for (var ref : allowed)
            find(image, ref)
                    .filter(topic -> deletions.covers(image, topic))
                    .ifPresent(topic -> saved.put(ref, topic.id()));
        var keepTimes = new HashMap<Uuid, Duration>();
        for (var id : saved.values())
            image.topic(id)
                    .flatMap(topic -> deletions.keepTime(image, topic))
                    .ifPresent(time -> keepTimes.put(id, time));
        Function<String, List<DeletedTopic>> refusal = reason -> results(allowed, Errors.POLICY_VIOLATION, reason);
        return deletions
                .deleteTopics(
                        context.shard(),
                        saved.values().stream().distinct().toList(),
                        request.timeoutMs(),
                        () -> delete(context, allowed, saved),
                        PrivateTag.IF_UNDOABLE.isIn(request) ? refusal : null,
                        results(allowed, Errors.NOT_CONTROLLER))
                .map(topics -> response(
                        context,
                        Stream.concat(overQuota.stream(), topics.stream()).toList()))
                .map(response -> {
                    if (PrivateTag.BACKUP_PROBLEM.isIn(request) || PrivateTag.IF_UNDOABLE.isIn(request))
                        response.responses().forEach(result -> addBackupState(context, result, keepTimes));
                    return response;
                });
    }

    private static void addBackupState(
            RequestContext context, DeletableTopicResult result, Map<Uuid, Duration> keepTimes) {
        if (result.errorCode() == Errors.POLICY_VIOLATION.code())
            PrivateTag.IF_UNDOABLE.add(result.setErrorMessage(visible(context, result.errorMessage())));
        if (result.errorCode() != Errors.NONE.code()) return;
        SafeDeletions.backupProblem(context.image(), result.topicId())
                .map(problem -> visible(context, problem).getBytes(StandardCharsets.UTF_8))
                .ifPresent(problem -> PrivateTag.BACKUP_PROBLEM.add(problem, result));
        var keepTime = keepTimes.get(result.topicId());
        if (keepTime == null) return;
        UndoImage.lastDeletion(context.image(), result.topicId())
                .filter(deletion -> deletion.saved().problem().isEmpty())
                .map(deletion -> ByteBuffer.allocate(Long.BYTES)
                        .putLong(deletion.saved().wallMs() + keepTime.toMillis())
                        .array())
                .ifPresent(until -> PrivateTag.KEPT_UNTIL.add(until, result));
    }

    /// Answers an [UndoObstacleOperation].
    public static Promise<Obstacle> findObstacle(RequestContext context, SafeDeletions deletions, List<String> topics) {
        var access = context.access();
        var deletable = topics.stream()
                .filter(topic ->
                        access.allowsInCluster(Operation.DELETE) || access.allowsForTopic(Operation.DELETE, topic))
                .toList();
        return deletions
                .findObstacle(context.shard(), deletable)
                .map(found -> found.topics().isEmpty()
                        ? found
                        : new Obstacle(found.topics(), visible(context, found.reason())));
    }

    private static String visible(RequestContext context, String problem) {
        return maySeeProblems(context) ? problem : HIDDEN_PROBLEM;
    }

    /// A problem may name the store and other topics, so it is shown only to users who may describe the cluster.
    static boolean maySeeProblems(RequestContext context) {
        return context.access().allowsInCluster(Operation.DESCRIBE);
    }

    /// While a topic was being saved, another request may have deleted it. A new topic of its name stays.
    private Promise<List<DeletedTopic>> delete(
            RequestContext context, List<TopicRef> topics, Map<TopicRef, Uuid> saved) {
        var shard = context.shard();
        var gone = new ArrayList<TopicRef>();
        var left = new ArrayList<TopicRef>();
        for (var ref : topics)
            (saved.containsKey(ref) && shard.image().topic(saved.get(ref)).isEmpty() ? gone : left).add(ref);
        return quorum.submit(new DeleteTopics(left), shard.loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(shard).map(_ -> result))
                .map(result ->
                        result instanceof TopicsDeleted(var deleted) ? deleted : results(left, Errors.NOT_CONTROLLER))
                .map(deleted -> Stream.concat(results(gone, Errors.NONE).stream(), deleted.stream())
                        .toList());
    }

    private static Optional<Topic> find(ClusterImage image, TopicRef ref) {
        return switch (ref) {
            case TopicRef.ByName(var name) -> image.topic(name);
            case TopicRef.ById(var id) -> image.topic(id);
        };
    }

    /// Deleting a view uses no quota, because a view has no partitions of its own.
    private static boolean hasQuota(RequestContext context, TopicRef ref) {
        int partitions = find(context.image(), ref)
                .map(existing -> existing.partitions().size())
                .orElse(0);
        return PartitionChangeQuota.tryUse(context, FIRST_VERSION_WITH_STRICT_QUOTA, partitions);
    }

    private static List<TopicRef> requestedTopics(DeleteTopicsRequestData request) {
        var requested = new ArrayList<TopicRef>();
        request.topicNames().forEach(name -> requested.add(new TopicRef.ByName(name)));
        for (DeleteTopicState topic : request.topics()) {
            requested.add(
                    topic.name() == null ? new TopicRef.ById(topic.topicId()) : new TopicRef.ByName(topic.name()));
        }
        return requested;
    }

    /// A topic must be identified by name or by id, not both.
    private static boolean hasNameAndId(DeleteTopicState topic) {
        return topic.name() != null && !topic.topicId().equals(Uuid.ZERO_UUID);
    }

    /// The result for an unknown id. Kafka's collection of results hashes them by name; without names, all of them
    /// would collide.
    private static final class ResultWithoutName extends DeletableTopicResult {

        @Override
        public int hashCode() {
            return topicId().hashCode();
        }
    }

    /// A result that can be in a collection with many others.
    public static DeletableTopicResult result(@Nullable String name, Uuid id) {
        var result = name == null ? new ResultWithoutName() : new DeletableTopicResult();
        return result.setName(name).setTopicId(id);
    }

    private static DeleteTopicsResponseData response(RequestContext context, List<DeletedTopic> topics) {
        var all = new DeletableTopicResultCollection(KeyedLists.capacityFor(topics.size()));
        for (var topic : topics) {
            all.add(result(topic.name(), topic.id())
                    .setErrorCode(context.countError(topic.code()).code())
                    .setErrorMessage(ErrorMessages.shorten(topic.message())));
        }
        return new DeleteTopicsResponseData().setResponses(all);
    }

    private static DeleteTopicsResponseData refused(RequestContext context, List<TopicRef> requested, Errors code) {
        return response(context, results(requested, code));
    }

    /// The same error for each topic.
    private static List<DeletedTopic> results(List<TopicRef> topics, Errors code) {
        return results(topics, code, code.message());
    }

    private static List<DeletedTopic> results(List<TopicRef> topics, Errors code, String message) {
        return topics.stream()
                .distinct()
                .map(ref -> switch (ref) {
                    case TopicRef.ByName(var name) -> new DeletedTopic(name, Uuid.ZERO_UUID, code, message);
                    case TopicRef.ById(var id) -> new DeletedTopic(null, id, code, message);
                })
                .toList();
    }
}
