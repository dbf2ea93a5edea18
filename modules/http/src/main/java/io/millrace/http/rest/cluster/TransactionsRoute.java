package io.millrace.http.rest.cluster;

import io.millrace.client.cluster.TransactionList;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.util.Locale;

/// `GET /api/v1/transactions`: the transactional producers, with their latest transaction.
public final class TransactionsRoute {

    private TransactionsRoute() {}

    /// Lists those that the user may describe.
    public static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        var list = TransactionList.of(request.kafka());
        long nowMs = System.currentTimeMillis();
        return RestResponse.json(200, out -> {
            out.startObject().startArray("transactions");
            for (var transaction : list.transactions()) write(transaction, nowMs, out);
            out.endArray()
                    .field("omitted", list.omitted())
                    .field("silent_nodes", list.silentNodes())
                    .endObject();
        });
    }

    private static void write(TransactionList.Transaction transaction, long nowMs, JsonOutput out) {
        var description = transaction.description();
        out.startObject()
                .field("transactional_id", description.transactionalId())
                .field("state", transaction.state().name().toLowerCase(Locale.ROOT))
                .optionalField(
                        "age_ms",
                        TransactionList.ageMs(transaction.state(), description.transactionStartTimeMs(), nowMs))
                .field("timeout_ms", description.transactionTimeoutMs())
                .field("producer_id", description.producerId())
                .field("coordinator", transaction.coordinator())
                .startObject("partitions");
        for (var topic : description.topics()) out.field(topic.topic(), topic.partitions());
        out.endObject().endObject();
    }
}
