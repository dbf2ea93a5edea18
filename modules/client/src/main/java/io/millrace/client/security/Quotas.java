package io.millrace.client.security;

import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT;
import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_EXACT;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Step;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.Resource;
import org.jspecify.annotations.Nullable;

/// The quotas of users, client ids, IP addresses and topics.
///
/// @param limits of each entity, by the name of the quota
public record Quotas(Map<Entity, SortedMap<String, Double>> limits) {

    public static final String TOPIC_PREFIX = "topic-prefix";
    public static final String DISK_BYTES = "disk_bytes";

    /// The entity types, in Kafka's terms.
    public static final List<String> TYPES =
            List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP, TOPIC_PREFIX);

    /// What a quota applies to.
    ///
    /// @param names by entity type; null stands for the default quota
    public record Entity(Map<String, ? extends @Nullable String> names) {

        public static final Entity ANY = new Entity(Map.of());

        public static Entity ofPrefix(String prefix) {
            return new Entity(Map.of(TOPIC_PREFIX, prefix));
        }

        /// Null if the quota is not for topics.
        public @Nullable String prefix() {
            return names.get(TOPIC_PREFIX);
        }

        /// As in `user ann, default client id`.
        @Override
        public String toString() {
            var parts = new StringJoiner(", ");
            for (var type : TYPES) {
                var label = type.replace('-', ' ');
                if (names.containsKey(type))
                    parts.add(names.get(type) == null ? "default " + label : label + " " + names.get(type));
            }
            return parts.toString();
        }

        public FieldNames.Fields toJson(FieldNames spelling) {
            var json = spelling.object();
            var defaults = new ArrayList<String>();
            for (var type : TYPES) {
                var field = type.replace('-', '_');
                json.put(field, names.get(type));
                if (names.containsKey(type) && names.get(type) == null) defaults.add(spelling.spell(field));
            }
            return json.put("defaults", defaults);
        }
    }

    /// Changes quotas of an entity: all of them, or none.
    ///
    /// @param limits null removes a quota
    public record Change(Entity entity, Map<String, ? extends @Nullable Double> limits) implements Step {

        @Override
        public String description() {
            var text = new StringJoiner(", ", "change the quotas of " + entity + ": ", "");
            limits.forEach((name, limit) -> text.add(limit == null ? "delete " + name : name + "=" + format(limit)));
            return text.toString();
        }

        @Override
        public List<Effect> effects() {
            var prefix = entity.prefix();
            var bytes = limits.get(DISK_BYTES);
            return prefix == null || bytes == null
                    ? List.of()
                    : List.of(new Effect.DiskLimited(prefix, bytes.longValue()));
        }

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            send(kafka, true);
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            send(kafka, false);
        }

        private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
            var entry = new EntryData();
            entity.names()
                    .forEach((type, name) -> entry.entity()
                            .add(new EntityData().setEntityType(type).setEntityName(name)));
            limits.forEach((name, limit) -> entry.ops()
                    .add(new OpData().setKey(name).setRemove(limit == null).setValue(limit == null ? 0 : limit)));
            var request = new AlterClientQuotasRequestData()
                    .setEntries(List.of(entry))
                    .setValidateOnly(validateOnly);
            for (var result : kafka.send(Call.of(request)).entries()) {
                var code = Errors.forCode(result.errorCode());
                if (code == Errors.CLUSTER_AUTHORIZATION_FAILED) {
                    var right = new MissingRight(
                            kafka.user(), Operation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
                    throw new ClientException(Failure.Refused.lacking(right, Subject.NONE));
                }
                ClientException.check(result.errorCode(), result.errorMessage(), entity.toString());
            }
        }
    }

    /// The quotas of an entity, also in combination with other entities, in the order of their names.
    public static Quotas read(RequestSender kafka, Entity wanted) throws IOException, InterruptedException {
        var request = new DescribeClientQuotasRequestData();
        wanted.names()
                .forEach((type, name) -> request.components()
                        .add(new ComponentData()
                                .setEntityType(type)
                                .setMatch(name)
                                .setMatchType(name == null ? MATCH_TYPE_DEFAULT : MATCH_TYPE_EXACT)));
        var response = kafka.send(Call.of(request));
        ClientException.check(response.errorCode(), response.errorMessage(), "the quotas");
        var found = new HashMap<Entity, SortedMap<String, Double>>();
        for (var entry : response.entries()) {
            var names = new HashMap<String, @Nullable String>();
            for (var part : entry.entity()) names.put(part.entityType(), part.entityName());
            for (var quota : entry.values())
                found.computeIfAbsent(new Entity(names), _ -> new TreeMap<>()).put(quota.key(), quota.value());
        }
        var sorted = new LinkedHashMap<Entity, SortedMap<String, Double>>();
        found.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getKey().toString()))
                .forEach(each -> sorted.put(each.getKey(), each.getValue()));
        return new Quotas(sorted);
    }

    /// Bytes by prefix, for display; none if the user may not see quotas.
    public static Map<String, Long> visibleDiskLimits(RequestSender kafka) throws IOException, InterruptedException {
        var bytes = new HashMap<String, Long>();
        try {
            read(kafka, Entity.ANY).limits.forEach((entity, limits) -> {
                var limit = limits.get(DISK_BYTES);
                var prefix = entity.prefix();
                if (limit != null && prefix != null) bytes.put(prefix, limit.longValue());
            });
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
        }
        return bytes;
    }

    /// The prefixes that have a disk quota.
    public List<String> prefixes() {
        return limits.keySet().stream()
                .map(Entity::prefix)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Whole numbers have no fraction.
    public static String format(double limit) {
        return BigDecimal.valueOf(Double.isFinite(limit) ? limit : Long.MAX_VALUE)
                .stripTrailingZeros()
                .toPlainString();
    }
}
