package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.produce.IdempotencyKey;
import io.millrace.client.produce.IdempotentProducers;
import io.millrace.client.produce.NewMessage;
import io.millrace.client.produce.RecognizedBatches;
import io.millrace.client.produce.TopicProducer;
import io.millrace.client.produce.TopicProducer.Outcome;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.http.rest.route.StreamedBody;
import io.millrace.json.JsonOutput;
import io.millrace.json.JsonText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/// `POST /api/v1/topics/{topic}/messages`: writes one message, or a batch that is answered one by one.
public final class ProduceRoute implements Route {

    public static final Set<String> PARAMETERS =
            Set.of("acks", "key", "partition", "timestamp", "schema", "key_schema", "original_offset");

    private static final String BINARY = "application/octet-stream";

    /// Headers of a message whose value is the whole body.
    private static final String HEADER_PREFIX = "X-Header-";

    /// The parameters of such a message. In JSON they are fields, with values like these.
    private static final Map<String, String> FIELDS =
            Map.of("key", "\"cat\"", "partition", "0", "timestamp", "\"2026-12-24T18:00:00Z\"");

    /// Of the name of an idempotency key.
    private static final int MAX_KEY_LENGTH = 255;

    private static final int OUTCOMES_PER_PART = 1_000;

    private final IdempotentProducers producers = new IdempotentProducers();
    private final RecognizedBatches recognizedBatches =
            new RecognizedBatches(Runtime.getRuntime().maxMemory(), System.nanoTime());

    private final RecordEncoder encoder;

    public ProduceRoute(RecordEncoder encoder) {
        this.encoder = encoder;
    }

    @Override
    public boolean countsMemory() {
        return true;
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = request.parameter("topic");
        boolean isBinary = request.contentType().equals(BINARY);
        if (!isBinary) requireFieldsInBody(request);
        var withSchema = SchemaPart.of(request);
        var parsed = isBinary
                ? new MessageParser.Parsed(
                        List.of(ofBody(request)),
                        List.of(request.option("key").map(JsonText::quote).orElse("null")),
                        List.of(topic),
                        false)
                : MessageParser.parse(request.body().array(), withSchema, request.memory());
        var messages = parsed.messages();
        if (messages.isEmpty())
            return RestResponse.json(201, out -> out.startArray().endArray());
        short acks = acks(request);
        var idempotencyKey = idempotencyKey(request, topic).orElse(null);
        if (idempotencyKey != null && acks != TopicProducer.ACKS_ALL)
            throw Problem.invalid("an %s needs acks=all".formatted(Problem.IDEMPOTENCY_KEY), "leave acks out");
        DeliveryHeaderCheck.require(request.kafka(), topic, messages);
        for (var part : withSchema) messages = part.encode(topic, messages, request, encoder);
        if (request.kafka().image().ownPolicy(topic).allowsDelays()) messages = NewMessage.cancellingByKey(messages);
        var outcomes =
                write(request, new TopicProducer(request.kafka(), topic, acks, idempotencyKey, producers), messages);
        if (!parsed.isBatch()) return single(topic, parsed.keysJson().getFirst(), outcomes.getFirst());

        boolean isComplete = outcomes.stream().allMatch(Outcome.Written.class::isInstance);
        boolean isLines = request.contentType().equals(RestResponse.JSON_LINES);
        int status = isComplete ? 201 : 207;
        var type = isLines ? RestResponse.JSON_LINES : RestResponse.JSON;
        var report = new Report(topic, parsed.keysJson(), outcomes, isLines);
        return outcomes.size() <= OUTCOMES_PER_PART
                ? RestResponse.of(status, type, out -> report.writePart(0, out))
                : new RestResponse(status, type, Map.of(), ByteBuffer.allocate(0), report);
    }

    /// The outcomes of a batch. Their JSON can be many times larger than the request, so it is sent in parts.
    private record Report(String topic, List<String> keysJson, List<Outcome> outcomes, boolean isLines)
            implements StreamedBody {

        void writePart(int first, JsonOutput out) {
            int end = Math.min(outcomes.size(), first + OUTCOMES_PER_PART);
            if (!isLines && first == 0) out.startArray();
            for (int i = first; i < end; i++) {
                write(topic, keysJson.get(i), outcomes.get(i), out);
                if (isLines) out.newLine();
            }
            if (!isLines && end == outcomes.size()) out.endArray();
        }

        @Override
        public void writeTo(OutputStream client) throws IOException {
            var json = new JsonOutput();
            for (int first = 0; first < outcomes.size(); first += OUTCOMES_PER_PART) {
                json.drainTo(client);
                writePart(first, json);
            }
            (isLines ? json : json.newLine()).endTo(client);
        }

        @Override
        public void close() {}
    }

    private List<Outcome> write(RestRequest request, TopicProducer producer, List<NewMessage> messages)
            throws Problem, IOException, InterruptedException {
        long originalOffset = request.number("original_offset", -1, 0, Long.MAX_VALUE);
        if (originalOffset < 0) return producer.write(messages, recognizedBatches);
        if (messages.size() > 1 || messages.getFirst().partition() == null)
            throw Problem.invalid(
                    "original_offset is for one message with its partition", "send the message as it was read");
        return producer.writeAgain(messages.getFirst(), originalOffset, recognizedBatches);
    }

    private static RestResponse single(String topic, String keyJson, Outcome outcome) throws Problem {
        return switch (outcome) {
            case Outcome.Failed(var failure) -> throw Problem.of(failure);
            case Outcome.Written _ -> RestResponse.json(201, out -> write(topic, keyJson, outcome, out));
        };
    }

    private static void write(String topic, String keyJson, Outcome outcome, JsonOutput out) {
        switch (outcome) {
            case Outcome.Failed(var failure) -> Problem.of(failure).writeTo(out);
            case Outcome.Written(int partition, long offset, long timestamp) -> {
                out.startObject().field("topic", topic).field("partition", partition);
                if (offset < 0) out.nullField("offset");
                else out.field("offset", offset);
                out.field("timestamp", timestamp)
                        .field("time", MessageWriter.time(timestamp))
                        .jsonField("key", keyJson)
                        .endObject();
            }
        }
    }

    /// With JSON, parameters and headers of a message would be ignored.
    private static void requireFieldsInBody(RestRequest request) throws Problem {
        for (var field : FIELDS.entrySet())
            if (request.option(field.getKey()).isPresent())
                throw Problem.invalid(
                        "with JSON, the %s is a field of the message: {\"%1$s\": %s, \"value\": ...}"
                                .formatted(field.getKey(), field.getValue()),
                        "as a parameter it needs Content-Type: " + BINARY);
        if (!request.headersWithPrefix(HEADER_PREFIX).isEmpty())
            throw Problem.invalid(
                    "with JSON, headers are a field of the message: {\"headers\": {\"region\": \"EU\"}, \"value\": ...}",
                    "%s* needs Content-Type: %s".formatted(HEADER_PREFIX, BINARY));
    }

    /// The body is the value; key and partition are parameters, and the headers have a prefix. HTTP headers have one
    /// character for each byte, so the bytes are stored as the client has sent them.
    private static NewMessage ofBody(RestRequest request) throws Problem {
        request.memory()
                .add((long) MessageParser.COPIES_TO_WRITE * request.body().remaining());
        var key = request.option("key");
        var headers = new ArrayList<Header>();
        request.headersWithPrefix(HEADER_PREFIX).forEach((name, values) -> {
            for (var value : values)
                headers.add(new RecordHeader(name.toLowerCase(Locale.ROOT), value.getBytes(ISO_8859_1)));
        });
        long partition = request.number("partition", -1, 0, Integer.MAX_VALUE);
        long timestamp = request.number("timestamp", -1, 0, Long.MAX_VALUE);
        return new NewMessage(
                key.map(text -> ByteBuffer.wrap(text.getBytes(UTF_8))).orElse(null),
                request.body(),
                headers,
                partition < 0 ? null : (int) partition,
                timestamp < 0 ? null : timestamp);
    }

    private static Optional<IdempotencyKey> idempotencyKey(RestRequest request, String topic)
            throws Problem, InterruptedException {
        var name = request.header(Problem.IDEMPOTENCY_KEY);
        if (name.isEmpty()) return Optional.empty();
        if (name.length() > MAX_KEY_LENGTH)
            throw Problem.invalid(
                    "the %s has more than %d characters".formatted(Problem.IDEMPOTENCY_KEY, MAX_KEY_LENGTH),
                    "for example a random UUID");
        return Optional.of(IdempotencyKey.of(request.kafka().user(), topic, name));
    }

    private static short acks(RestRequest request) throws Problem {
        return switch (request.option("acks").orElse("all")) {
            case "all", "-1" -> TopicProducer.ACKS_ALL;
            case "1" -> 1;
            case "0" -> 0;
            default -> throw Problem.invalid("acks is 'all', 1 or 0", "leave it out for 'all'");
        };
    }
}
