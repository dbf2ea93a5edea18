package io.millrace.broker.admin;

import io.millrace.metadata.controller.ConfigCommand;
import io.millrace.metadata.controller.ControllerResponse;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.OwnerCodec;
import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;

/// Answers the requests about settings that have a [PrivateTag#OWNERS], and passes other requests on.
///
/// Who may describe an object sees its owner, and who may alter the object sets its owner.
public final class OwnerHandlers {

    /// The resource whose ACLs hold for an object, and the operations that describe and alter the object.
    private record Rights(ResourceType type, String name, Operation describe, Operation alter) {

        static Rights of(OwnedObject object) {
            var name = object.name();
            return switch (object.kind()) {
                case TOPIC -> new Rights(ResourceType.TOPIC, name, Operation.DESCRIBE, Operation.ALTER_CONFIGS);
                case QUEUE -> new Rights(ResourceType.GROUP, name, Operation.DESCRIBE, Operation.ALTER_CONFIGS);
                case SUBJECT ->
                    new Rights(
                            ResourceType.TOPIC, OwnedObject.topicOfSubject(name), Operation.DESCRIBE, Operation.ALTER);
                case USER, ACL ->
                    new Rights(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME, Operation.DESCRIBE, Operation.ALTER);
                case QUOTA ->
                    new Rights(
                            ResourceType.CLUSTER,
                            ResourceType.CLUSTER_NAME,
                            Operation.DESCRIBE_CONFIGS,
                            Operation.ALTER_CONFIGS);
            };
        }

        Errors refusal() {
            return switch (type) {
                case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
                case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
                default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            };
        }
    }

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public OwnerHandlers(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    /// A cluster that cannot have owners responds without the field, as older releases do.
    public ApiHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> describing(
            ApiHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> ordinary) {
        return (context, request) -> PrivateTag.OWNERS
                .find(request)
                .filter(_ -> context.shard().image().level().includes(ClusterLevel.UNDO))
                .map(field -> Promise.completed(describe(context, field)))
                .orElseGet(() -> ordinary.handle(context, request));
    }

    /// The response has one result for all changes. `validateOnly` checks only the permissions, because the
    /// objects need not exist yet.
    public ApiHandler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> altering(
            ApiHandler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> ordinary) {
        return (context, request) -> PrivateTag.OWNERS
                .find(request)
                .map(field -> alter(context, field, request.validateOnly()).map(result -> response(context, result)))
                .orElseGet(() -> ordinary.handle(context, request));
    }

    /// The settings of a deleted group stay, but a queue that is created again must not inherit the owner.
    public ApiHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> releasing(
            ApiHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> deletion) {
        return (context, request) -> deletion.handle(context, request).flatMap(response -> {
            var releases = new ArrayList<Promise<ControllerResponse>>();
            for (var result : response.results()) {
                var queue = OwnedObject.queue(result.groupId());
                var ownership = context.shard().image().owners().get(queue);
                if (ownership != null && result.errorCode() == Errors.NONE.code())
                    releases.add(submit(context, List.of(new OwnerChange(queue, ownership.owner(), null))));
            }
            return Promise.allOf(releases).map(_ -> response);
        });
    }

    private static DescribeConfigsResponseData describe(RequestContext context, ByteBuffer field) {
        OwnedObject wanted;
        try {
            wanted = OwnerCodec.decodeQuery(field);
        } catch (UnreadableRecordException _) {
            return new DescribeConfigsResponseData();
        }
        var owners = context.shard().image().owners();
        var visible = new TreeMap<OwnedObject, Ownership>();
        for (var object : wanted == null ? owners.keySet() : Set.of(wanted)) {
            var rights = Rights.of(object);
            var ownership = owners.get(object);
            if (ownership == null || !context.access().allows(rights.describe(), rights.type(), rights.name()))
                continue;
            visible.put(
                    object,
                    ownership.retaining(
                            _ -> context.access().allows(Operation.DESCRIBE_CONFIGS, rights.type(), rights.name())));
        }
        return PrivateTag.OWNERS.add(OwnerCodec.encodeOwners(visible), new DescribeConfigsResponseData());
    }

    private Promise<ControllerResponse> alter(RequestContext context, ByteBuffer field, boolean validateOnly) {
        List<OwnerChange> changes;
        try {
            changes = OwnerCodec.decodeChanges(field);
        } catch (UnreadableRecordException e) {
            return Promise.completed(
                    new ControllerResponse.Refused(Errors.INVALID_REQUEST, String.valueOf(e.getMessage())));
        }
        for (var change : changes) {
            var rights = Rights.of(change.object());
            if (context.access().allows(rights.alter(), rights.type(), rights.name())) continue;
            var missing = context.missingRight(rights.alter(), rights.type(), rights.name());
            return Promise.completed(new ControllerResponse.Refused(rights.refusal(), missing.message()));
        }
        if (validateOnly || changes.isEmpty()) return Promise.completed(new ControllerResponse.Done());
        return submit(context, changes);
    }

    private Promise<ControllerResponse> submit(RequestContext context, List<OwnerChange> changes) {
        return quorum.submitWithRetries(
                        new ConfigCommand.SetOwners(changes), context.shard().loop())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result));
    }

    private static IncrementalAlterConfigsResponseData response(RequestContext context, ControllerResponse decided) {
        var result = new AlterConfigsResourceResponse();
        if (decided instanceof ControllerResponse.Refused(var code, var message))
            result.setErrorCode(context.countError(code).code()).setErrorMessage(message);
        return new IncrementalAlterConfigsResponseData().setResponses(List.of(result));
    }
}
