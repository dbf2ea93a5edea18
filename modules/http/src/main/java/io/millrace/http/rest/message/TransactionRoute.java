package io.millrace.http.rest.message;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.produce.NewMessage;
import io.millrace.http.rest.group.GroupOffsetRoutes;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `POST /api/v1/consumer-groups/{group}/transactions`: writes messages and commits offsets, both or neither.
public record TransactionRoute(RecordEncoder encoder) implements Route {

    public static final Set<String> PARAMETERS = Set.of("schema", "key_schema");

    private static final String EXAMPLE = "for example {\"messages\": [{\"topic\": \"invoices\", \"value\": 1}],"
            + " \"offsets\": {\"topic\": \"orders\", \"partitions\": [{\"partition\": 0, \"offset\": 18}]}}";

    @Override
    public boolean countsMemory() {
        return true;
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var fields = MessageParser.splitFields(request.body().array(), EXAMPLE, request.memory());
        var messages = fields.get("messages");
        var offsets = fields.get("offsets");
        if (messages == null || offsets == null || fields.size() > 2)
            throw Problem.invalid("a transaction has the fields messages and offsets, and no others", EXAMPLE);
        var parsed = MessageParser.parse(messages, SchemaPart.of(request), request.memory());
        request.memory().addValuesOf(offsets);
        var transaction = GroupOffsetRoutes.transaction(request, offsets, byTopic(request, parsed));
        try {
            boolean isNew = transaction.run(request.kafka());
            return RestResponse.json(
                    isNew ? 201 : 200,
                    out -> out.startObject()
                            .field("group_id", transaction.group())
                            .field("written", isNew ? parsed.messages().size() : 0)
                            .field("already_committed", !isNew)
                            .endObject());
        } catch (ClientException e) {
            if (!(e.failure() instanceof Failure.Fenced)) throw e;
            throw Problem.of(
                    409,
                    "conflict",
                    "another transaction for these offsets has begun, or this transaction was too slow",
                    "repeat the request: nothing is written twice");
        }
    }

    private Map<String, List<NewMessage>> byTopic(RestRequest request, MessageParser.Parsed parsed)
            throws Problem, IOException, InterruptedException {
        var byTopic = new LinkedHashMap<String, List<NewMessage>>();
        for (int i = 0; i < parsed.messages().size(); i++) {
            var topic = parsed.topics().get(i);
            if (topic.isEmpty()) throw Problem.invalid("message %d has no topic".formatted(i + 1), EXAMPLE);
            byTopic.computeIfAbsent(topic, _ -> new ArrayList<>())
                    .add(parsed.messages().get(i));
        }
        for (var entry : byTopic.entrySet())
            DeliveryHeaderCheck.require(request.kafka(), entry.getKey(), entry.getValue());
        for (var part : SchemaPart.of(request))
            for (var entry : byTopic.entrySet())
                entry.setValue(part.encode(entry.getKey(), entry.getValue(), request, encoder));
        return byTopic;
    }
}
