package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.produce.IdempotentProducers;
import io.millrace.client.produce.NewMessage;
import io.millrace.client.produce.RecognizedBatches;
import io.millrace.client.produce.TopicProducer;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.model.record.DueTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/// `POST /api/v1/topics/{topic}/delayed/cancel`: cancels the delayed messages with a key, and says how many it has
/// matched.
public final class CancelRoute implements Route {

    public static final Set<String> PARAMETERS = Set.of("key_schema");

    private static final Set<String> FIELDS = Set.of("key", "key_encoding", "partition");
    private static final String EXAMPLE = "for example {\"key\": \"order-7\"}";

    private final IdempotentProducers producers = new IdempotentProducers();

    /// Stays empty, because a cancellation has no idempotency key.
    private final RecognizedBatches recognizedBatches =
            new RecognizedBatches(Runtime.getRuntime().maxMemory(), System.nanoTime());

    private final RecordEncoder encoder;

    public CancelRoute(RecordEncoder encoder) {
        this.encoder = encoder;
    }

    @Override
    public boolean countsMemory() {
        return true;
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = request.parameter("topic");
        var messages = List.of(cancellation(request));
        var _ = PartitionLeaders.require(request.kafka(), topic);
        DeliveryHeaderCheck.require(request.kafka(), topic, messages);
        for (var part : SchemaPart.of(request)) messages = part.encode(topic, messages, request, encoder);
        var message = messages.getFirst();
        var partitions = message.partition() == null ? Set.<Integer>of() : Set.of(message.partition());
        var matched = DelayedRecordQueries.of(request.kafka())
                .match(topic, Objects.requireNonNull(message.key()), partitions);
        var producer = new TopicProducer(request.kafka(), topic, TopicProducer.ACKS_ALL, null, producers);
        if (producer.write(messages, recognizedBatches).getFirst() instanceof TopicProducer.Outcome.Failed(var failure))
            throw Problem.of(failure);
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("topic", topic)
                        .optionalField("matched", matched)
                        .endObject());
    }

    /// The key is read like that of a message, so the same text gives the same bytes.
    private static NewMessage cancellation(RestRequest request) throws Problem {
        var json = new ByteArrayOutputStream();
        json.writeBytes("{\"value\":null".getBytes(UTF_8));
        for (var field : MessageParser.splitFields(request.body().array(), EXAMPLE, request.memory())
                .entrySet()) {
            if (!FIELDS.contains(field.getKey()))
                throw Problem.invalid("a cancellation has only the fields key, key_encoding and partition", EXAMPLE);
            request.memory().add((long) MessageParser.COPIES_TO_WRITE * field.getValue().length);
            json.writeBytes(",\"%s\":".formatted(field.getKey()).getBytes(UTF_8));
            json.writeBytes(field.getValue());
        }
        json.write('}');
        var message = MessageParser.parse(json.toByteArray(), SchemaPart.of(request), request.memory())
                .messages()
                .getFirst();
        if (message.key() == null) throw Problem.invalid("a cancellation needs a key", EXAMPLE);
        var scope = message.partition() == null ? DueTime.WHOLE_TOPIC : DueTime.OWN_PARTITION;
        List<Header> headers = List.of(
                new RecordHeader(DueTime.CANCEL, new byte[0]),
                new RecordHeader(DueTime.CANCEL_SCOPE, scope.getBytes(UTF_8)));
        return new NewMessage(message.key(), null, headers, message.partition(), null);
    }
}
