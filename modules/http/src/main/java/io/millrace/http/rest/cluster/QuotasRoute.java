package io.millrace.http.rest.cluster;

import io.millrace.client.FieldNames;
import io.millrace.client.security.Quotas;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Map;

/// `GET /api/v1/quotas`: the quotas of users, client ids, IP addresses and topics.
public final class QuotasRoute {

    private QuotasRoute() {}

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
}
