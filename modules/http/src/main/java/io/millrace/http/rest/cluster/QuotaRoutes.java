package io.millrace.http.rest.cluster;

import io.millrace.client.FieldNames;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.Quotas;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import io.millrace.model.Unit;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `/api/v1/quotas`: the quotas of users, client ids, IP addresses and topics.
public final class QuotaRoutes {

    private static final String CHANGE =
            "for example {\"user\": \"billing\", \"name\": \"producer_byte_rate\", \"limit\": 1048576}";

    private QuotaRoutes() {}

    /// Lists them, disk quotas with what their topics take.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var quotas = Quotas.read(request.kafka(), Quotas.Entity.ANY);
        var sizes = ReplicaSizes.ofPrefixes(request.kafka(), quotas.prefixes());
        var documents = new ArrayList<Object>();
        quotas.limits()
                .forEach((entity, limits) ->
                        limits.forEach((name, limit) -> documents.add(entity.toJson(FieldNames.SNAKE_CASE)
                                .put("name", name)
                                .put("limit", new BigDecimal(Quotas.format(limit)))
                                .put("used_bytes", entity.prefix() == null ? null : sizes.get(entity.prefix()))
                                .values())));
        return RestResponse.ofTree(200, Map.of("quotas", documents));
    }

    /// `PATCH quotas`: sets one quota, or removes it if the limit is null.
    public static RestResponse change(RestRequest request) throws Problem, IOException, InterruptedException {
        var plan = Plan.of(RequestJson.parse(request.body().array(), CHANGE, QuotaRoutes::readChange));
        return DryRun.run(request, plan, _ -> RestResponse.ofTree(200, Map.of("steps", plan.descriptions())));
    }

    private static Quotas.Change readChange(JsonFields<Problem> json) throws Problem {
        var entity = new HashMap<String, @Nullable String>();
        List<String> defaults = List.of();
        var name = "";
        String limit = null;
        boolean hasLimit = false;
        for (var field = json.nextField(); field != null; field = json.nextField()) {
            switch (field) {
                case "user", "client_id", "ip", "topic_prefix" -> {
                    if (!json.isNull()) entity.put(field.replace('_', '-'), json.text());
                }
                case "defaults" -> defaults = json.texts(Quotas.TYPES.size());
                case "name" -> name = json.text();
                case "limit" -> {
                    hasLimit = true;
                    limit = json.isNull() ? null : json.scalar();
                }
                default -> throw json.unknownField();
            }
        }
        for (var field : defaults) {
            var type = field.replace('_', '-');
            if (entity.put(type, null) != null) throw json.invalid(field + " has a name, and is among the defaults");
        }
        if (entity.isEmpty())
            throw json.invalid("the quota needs a user, a client id, an IP address or a topic prefix");
        if (name.isEmpty() || !hasLimit) throw json.invalid("name or limit is missing");
        var number = limit == null ? null : Double.valueOf(parseLimit(json, name, limit));
        return new Quotas.Change(new Quotas.Entity(entity), Collections.singletonMap(name, number));
    }

    /// The limit of a quota of bytes may have a unit.
    private static double parseLimit(JsonFields<Problem> json, String quota, String limit) throws Problem {
        try {
            return Double.parseDouble(limit);
        } catch (NumberFormatException _) {
            if (!quota.contains("byte")) throw json.invalid("limit is not a number");
        }
        try {
            return (double) (quota.equals(Quotas.DISK_BYTES) ? Unit.BYTES : Unit.BYTES_PER_SECOND).parse(limit);
        } catch (IllegalArgumentException e) {
            throw json.invalid("limit: '%s' %s".formatted(limit, e.getMessage()));
        }
    }
}
