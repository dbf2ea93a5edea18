package io.millrace.http.rest.cluster;

import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.txn.Transaction;
import io.millrace.client.txn.TransactionList;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// `GET /api/v1/transactions`: the transactional producers, with their latest transaction.
public final class TransactionsRoute {

    private TransactionsRoute() {}

    /// Lists those that the user may describe.
    public static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        var list = TransactionList.overview(request.kafka());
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

    private static void write(Transaction transaction, long nowMs, JsonOutput out) {

        out.startObject()
                .field("transactional_id", transaction.id())
                .field("state", transaction.state().name().toLowerCase(Locale.ROOT))
                .optionalField("age_ms", transaction.ageMs(nowMs))
                .field("timeout_ms", transaction.timeoutMs())
                .field("producer_id", transaction.producerId())
                .field("coordinator", transaction.coordinator())
                .startObject("partitions");
        PartitionOffsets.byTopic(transaction.partitions())
                .forEach((topic, numbers) -> out.field(topic, List.copyOf(numbers)));
        out.endObject().endObject();
    }
}
