package io.millrace.broker.admin;

import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.RequestContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// DescribeClientQuotas, versions 0 and 1: the quotas of the entities that match a filter.
public final class DescribeClientQuotasHandler
        implements ApiHandler<DescribeClientQuotasRequestData, DescribeClientQuotasResponseData> {

    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    private static final Set<String> ENTITY_TYPES =
            Set.of(QuotaEntity.USER, QuotaEntity.CLIENT_ID, QuotaEntity.IP, QuotaEntity.TOPIC_PREFIX);

    private record Refusal(Errors code, String message) {}

    @Override
    public Promise<DescribeClientQuotasResponseData> handle(
            RequestContext context, DescribeClientQuotasRequestData request) {
        var refusal = refusal(request.components());
        var response = new DescribeClientQuotasResponseData();
        if (refusal == null)
            return Promise.completed(response.setErrorMessage("").setEntries(matching(context, request)));
        response.setErrorCode(context.countError(refusal.code()).code());
        return Promise.completed(response.setErrorMessage(ErrorMessages.shorten(refusal.message()))
                .setEntries(null));
    }

    private static List<EntryData> matching(RequestContext context, DescribeClientQuotasRequestData request) {
        return context.image().accessControl().quotas().entrySet().stream()
                .filter(entry -> matches(entry.getKey(), request))
                .map(entry -> new EntryData().setEntity(entity(entry.getKey())).setValues(values(entry.getValue())))
                .toList();
    }

    /// A strict filter must name every entity type of the entity, any other may leave some out.
    private static boolean matches(QuotaEntity entity, DescribeClientQuotasRequestData request) {
        var components = request.components();
        if (request.strict() && components.size() != entity.parts().size()) return false;
        for (var component : components) {
            var name = entity.parts().get(component.entityType());
            boolean isMatch = name != null
                    && switch (component.matchType()) {
                        case EXACT -> name.equals(storedName(component)) && !name.equals(QuotaEntity.DEFAULT);
                        case DEFAULT -> name.equals(QuotaEntity.DEFAULT);
                        default -> true;
                    };
            if (!isMatch) return false;
        }
        return !request.strict() || !components.isEmpty();
    }

    private static @Nullable String storedName(ComponentData component) {
        var name = component.match();
        return name != null && component.entityType().equals(QuotaEntity.IP)
                ? QuotaAddress.normalize(name).orElse(name)
                : name;
    }

    private static List<EntityData> entity(QuotaEntity entity) {
        return entity.parts().entrySet().stream()
                .map(part -> new EntityData()
                        .setEntityType(part.getKey())
                        .setEntityName(part.getValue().equals(QuotaEntity.DEFAULT) ? null : part.getValue()))
                .toList();
    }

    private static List<ValueData> values(Map<String, Double> limits) {
        return limits.entrySet().stream()
                .map(limit -> new ValueData().setKey(limit.getKey()).setValue(limit.getValue()))
                .toList();
    }

    /// Why the filter is invalid; null if it is valid.
    private static @Nullable Refusal refusal(List<ComponentData> components) {
        var types = new HashSet<String>();
        for (var component : components) {
            var type = component.entityType();
            if (type.isEmpty()) return new Refusal(Errors.INVALID_REQUEST, "The entity type is empty");
            if (!ENTITY_TYPES.contains(type)) {
                return new Refusal(Errors.UNSUPPORTED_VERSION, "Unknown entity type " + type);
            }
            if (!isValidMatch(component)) {
                return new Refusal(
                        Errors.INVALID_REQUEST,
                        "Match type %d of entity type %s is unknown, or its name is missing or superfluous"
                                .formatted(component.matchType(), type));
            }
            if (!types.add(type)) {
                return new Refusal(Errors.INVALID_REQUEST, "The filter has entity type %s twice".formatted(type));
            }
        }
        boolean isIpWithOther = types.contains(QuotaEntity.IP) && types.size() > 1;
        return isIpWithOther
                ? new Refusal(Errors.INVALID_REQUEST, "Entity type ip cannot be combined with others")
                : null;
    }

    private static boolean isValidMatch(ComponentData component) {
        return switch (component.matchType()) {
            case EXACT -> component.match() != null;
            case DEFAULT, ANY -> component.match() == null;
            default -> false;
        };
    }
}
