package io.millrace.http.rest.cluster;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import io.millrace.metadata.image.QuotaEntity;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.protocol.Errors;

/// `GET /api/v1/quotas`: the quotas of users, client ids, IP addresses and topics.
public final class QuotasRoute {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private QuotasRoute() {}

    /// Lists them, disk quotas with what their topics take.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var response = kafka.send(Call.of(new DescribeClientQuotasRequestData()), TIMEOUT);
        var code = Errors.forCode(response.errorCode());
        if (code != Errors.NONE) throw Problem.of(code, Optional.ofNullable(response.errorMessage()), "the quotas");
        var used = usedBytes(kafka, response.entries());
        return RestResponse.json(200, out -> {
            out.startObject().startArray("quotas");
            for (var entry : response.entries()) {
                for (var quota : entry.values()) {
                    writeEntity(entry, out.startObject());
                    out.field("name", quota.key())
                            .jsonField("limit", format(quota.value()))
                            .optionalField(
                                    "used_bytes",
                                    name(entry, QuotaEntity.TOPIC_PREFIX).map(used::get))
                            .endObject();
                }
            }
            out.endArray().endObject();
        });
    }

    /// By prefix; empty if that is not known.
    private static Map<String, Long> usedBytes(KafkaSession kafka, List<EntryData> entries)
            throws InterruptedException {
        var prefixes = entries.stream()
                .flatMap(entry -> name(entry, QuotaEntity.TOPIC_PREFIX).stream())
                .toList();
        if (prefixes.isEmpty()) return Map.of();
        var sizes = ReplicaSizes.of(kafka);
        return sizes.isComplete() ? sizes.byPrefix(prefixes) : Map.of();
    }

    private static void writeEntity(EntryData entry, JsonOutput out) {
        out.field("user", name(entry, QuotaEntity.USER).orElse(null))
                .field("client_id", name(entry, QuotaEntity.CLIENT_ID).orElse(null))
                .field("ip", name(entry, QuotaEntity.IP).orElse(null))
                .field("topic_prefix", name(entry, QuotaEntity.TOPIC_PREFIX).orElse(null))
                .startArray("defaults");
        for (var part : entry.entity())
            if (part.entityName() == null) out.value(part.entityType().replace('-', '_'));
        out.endArray();
    }

    /// Empty if the quota is not for this type of entity, or is its default.
    private static Optional<String> name(EntryData entry, String type) {
        return entry.entity().stream()
                .filter(part -> part.entityType().equals(type))
                .findFirst()
                .map(EntityData::entityName);
    }

    /// Whole numbers have no fraction. JSON has no infinity.
    private static String format(double limit) {
        return BigDecimal.valueOf(Double.isFinite(limit) ? limit : Long.MAX_VALUE)
                .stripTrailingZeros()
                .toPlainString();
    }
}
