package io.millrace.broker.admin;

import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.client.operation.OwnerQueryOperation;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Reads and changes the owners of objects.
public final class OwnerHandlers {

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public OwnerHandlers(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    /// Whoever may describe an object sees its owner.
    public Promise<Reply<SortedMap<OwnedObject, Ownership>>> describe(
            RequestContext context, OwnerQueryOperation.Question question) {
        var wanted = question.object();
        var owners = context.shard().image().owners();
        var visible = new TreeMap<OwnedObject, Ownership>();
        for (var object : wanted == null ? owners.keySet() : Set.of(wanted)) {
            var rights = OwnerRights.of(object);
            var ownership = owners.get(object);
            if (ownership == null || !context.access().allows(rights.describe(), rights.type(), rights.name()))
                continue;
            visible.put(
                    object,
                    ownership.retaining(
                            _ -> context.access().allows(Operation.DESCRIBE_CONFIGS, rights.type(), rights.name())));
        }
        return Promise.completed(Reply.of(visible));
    }

    public Promise<Reply<Done>> change(RequestContext context, OwnerChangeOperation.Changes changes) {
        if (changes.validateOnly() || changes.all().isEmpty()) return Promise.completed(Reply.of(new Done()));
        return submit(context, changes.all())
                .map(result -> result instanceof ControllerResponse.Refused(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(new Done()));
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

    private Promise<ControllerResponse> submit(RequestContext context, List<OwnerChange> changes) {
        return quorum.submitWithRetries(
                        new ConfigCommand.SetOwners(changes), context.shard().loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result));
    }
}
