package io.millrace.broker.admin;

import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredQuotas;
import io.millrace.metadata.command.ControllerResponse.QuotasAltered;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntryData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// AlterClientQuotas, versions 0 and 1: sets and removes quotas. The response is sent when this node applies them.
public final class AlterClientQuotasHandler
        implements ApiHandler<AlterClientQuotasRequestData, AlterClientQuotasResponseData> {

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public AlterClientQuotasHandler(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    /// The result for an entity of the request.
    private record Result(Errors code, @Nullable String message) {}

    @Override
    public Promise<AlterClientQuotasResponseData> handle(RequestContext context, AlterClientQuotasRequestData request) {
        var changes = new ArrayList<QuotaChange>();
        for (var entry : request.entries())
            if (findProblem(entry.entity()).isEmpty())
                changes.add(new QuotaChange(
                        entity(entry.entity()),
                        entry.ops().stream()
                                .map(edit -> new QuotaEdit(edit.key(), edit.remove() ? null : edit.value()))
                                .toList()));
        if (changes.isEmpty()) return Promise.completed(response(context, request, Map.of()));
        var command = new AlterQuotas(changes, request.validateOnly());
        return quorum.submitWithRetries(command, context.shard().loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> response(context, request, results(command, result)));
    }

    /// Why the names of an entity are invalid, in the words of Kafka; empty if they are valid. The controller
    /// checks the rest.
    private static String findProblem(List<AlterClientQuotasRequestData.EntityData> parts) {
        var types = new ArrayList<String>();
        for (var part : parts) {
            var type = part.entityType();
            var name = part.entityName();
            if (types.contains(type)) return "Invalid client quota entity, duplicate entity entry " + type;
            types.add(type);
            if (name == null) continue;
            if (name.isEmpty()) return "Empty " + type + " not supported";
            if (type.equals(QuotaEntity.IP) && QuotaAddress.normalize(name).isEmpty())
                return name + " is not a valid IP address; host names cannot be used here.";
        }
        return "";
    }

    private static QuotaEntity entity(List<AlterClientQuotasRequestData.EntityData> parts) {
        var names = new TreeMap<String, String>();
        for (var part : parts) names.put(part.entityType(), storedName(part.entityType(), part.entityName()));
        return new QuotaEntity(names);
    }

    private static String storedName(String type, @Nullable String name) {
        if (name == null) return QuotaEntity.DEFAULT;
        return type.equals(QuotaEntity.IP) ? QuotaAddress.normalize(name).orElse(name) : name;
    }

    private static Map<QuotaEntity, Result> results(AlterQuotas command, ControllerResponse response) {
        var results = new HashMap<QuotaEntity, Result>();
        switch (response) {
            case QuotasAltered(var entities) -> {
                for (AlteredQuotas altered : entities)
                    results.put(altered.entity(), new Result(altered.code(), altered.message()));
            }
            case Refused(var code, var message) ->
                command.changes().forEach(change -> results.put(change.entity(), new Result(code, message)));
            default -> throw new IllegalStateException("unexpected response of the controller: " + response);
        }
        return results;
    }

    private static AlterClientQuotasResponseData response(
            RequestContext context, AlterClientQuotasRequestData request, Map<QuotaEntity, Result> results) {
        var entries = new ArrayList<EntryData>();
        for (var entry : request.entries()) {
            var problem = findProblem(entry.entity());
            var result = problem.isEmpty()
                    ? results.getOrDefault(entity(entry.entity()), new Result(Errors.UNKNOWN_SERVER_ERROR, null))
                    : new Result(Errors.INVALID_REQUEST, problem);
            entries.add(new EntryData()
                    .setErrorCode(context.countError(result.code()).code())
                    .setErrorMessage(ErrorMessages.shorten(result.message()))
                    .setEntity(entry.entity().stream()
                            .map(part -> new EntityData()
                                    .setEntityType(part.entityType())
                                    .setEntityName(part.entityName()))
                            .toList()));
        }
        return new AlterClientQuotasResponseData().setEntries(entries);
    }
}
