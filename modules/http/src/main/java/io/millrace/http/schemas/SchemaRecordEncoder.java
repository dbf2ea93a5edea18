package io.millrace.http.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.http.rest.message.RecordEncoder;
import io.millrace.http.rest.route.BodyMemory;
import io.millrace.http.rest.route.Problem;
import io.millrace.json.JsonText;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValues;
import io.millrace.json.TreeBudget;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.UserText;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.rest.RegistryRequest;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.EncodedRecord;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/// Encodes keys and values with the schemas of the registry. Any thread may use it.
public final class SchemaRecordEncoder implements RecordEncoder {

    /// Parsed JSON takes many times the memory of its text. Larger texts are refused.
    private static final int MAX_JSON_BYTES = 2 << 20;

    /// Of all results of a request: the defaults of a schema can make a record far larger than its JSON.
    private static final int MAX_ENCODED_BYTES = 32 << 20;

    /// The libraries convert a value into a tree of their own, before they write it.
    private static final int COPIES_OF_TREE = 3;

    /// The objects of an encoded key or value, and of its new message.
    private static final int RESULT_BYTES = 160;

    private final SchemaStore store;
    private final AccessPolicy policy;

    public SchemaRecordEncoder(SchemaStore store, AccessPolicy policy) {
        this.store = store;
        this.policy = policy;
    }

    @Override
    public List<EncodedRecord> encode(
            KafkaSession client, String topic, String subject, List<ByteBuffer> json, BodyMemory memory)
            throws Problem, InterruptedException {
        requireRightToWrite(client, topic);
        try {
            var name = resolve(client, subject);
            return store.compute(registry -> encodeAll(registry, name, json, memory))
                    .orElseThrow(memory::refusal);
        } catch (SharedSchemas.BusyException _) {
            throw Problem.of(new Failure.NoMemory());
        }
    }

    /// Empty if the request does not get the memory.
    private static Optional<List<EncodedRecord>> encodeAll(
            SchemaRegistry registry, String subject, List<ByteBuffer> json, BodyMemory memory) {
        var results = new ArrayList<EncodedRecord>();
        long bytes = 0;
        for (var each : json) {
            Optional<EncodedRecord> result = bytes > MAX_ENCODED_BYTES
                    ? Optional.of(new DecodedRecord.Mismatch("", "the encoded messages are too large for one request"))
                    : TreeBudget.within(
                            treeBytes -> memory.reserveBeside(COPIES_OF_TREE * treeBytes),
                            budget -> Optional.of(encode(registry, subject, each, budget)));
            if (result.isEmpty()) return Optional.empty();
            results.add(result.get());
            if (!(result.get() instanceof EncodedRecord.Encoded(var data))) break;
            bytes += data.remaining();
            // the copies in batches and requests were counted with the size of the JSON
            if (!memory.tryAdd(RESULT_BYTES + data.remaining() + 2L * Math.max(0, data.remaining() - each.remaining())))
                return Optional.empty();
        }
        return Optional.of(results);
    }

    /// The leader checks this too, but only after the encoding has kept the threads of the registry busy.
    private void requireRightToWrite(KafkaSession client, String topic) throws Problem, InterruptedException {
        if (SchemaRights.of(policy, client) instanceof SchemaRights rights && !rights.mayWrite(topic)) {
            var missing = new MissingRight(client.user(), Operation.WRITE, ResourceType.TOPIC, topic);
            throw Problem.of(Failure.Refused.lacking(missing, Subject.topic(topic)));
        }
    }

    /// Asks as a serializer would, so that the same rights and aliases apply. With a format, the registry also
    /// checks the rights for references, whose fields a mismatch would name.
    private String resolve(KafkaSession client, String subject) throws Problem, InterruptedException {
        if (subject.isEmpty()) throw Problem.invalid("the subject is empty", "for example schema=orders-value");
        var path = "/subjects/%s/versions/latest"
                .formatted(URLEncoder.encode(subject, UTF_8).replace("+", "%20"));
        var reply = store.handle(
                new RegistryRequest("GET", path, "format=resolved", "", ""), SchemaRights.of(policy, client));
        var field = JsonValues.parseObject(reply.body()).members().get(reply.status() == 200 ? "subject" : "message");
        var text = field instanceof JsonValue.JsonString(var value) ? value : subject;
        if (reply.status() == 200) return text;
        throw Problem.of(reply.status(), "no schema", text, "GET /subjects lists the subjects that you may use");
    }

    /// A string that does not match may hold an object or an array that does.
    private static EncodedRecord encode(SchemaRegistry registry, String subject, ByteBuffer json, TreeBudget budget) {
        if (json.remaining() > MAX_JSON_BYTES)
            return new DecodedRecord.Mismatch("", "it has more than %d MiB".formatted(MAX_JSON_BYTES >> 20));
        try {
            var value = JsonValues.parse(UserText.decode(Utils.toArray(json)), budget);
            var result = registry.encode(subject, value);
            return result instanceof DecodedRecord.Mismatch
                            && value instanceof JsonValue.JsonString(var text)
                            && (text.strip().startsWith("{") || text.strip().startsWith("["))
                            && JsonText.isJson(text.strip())
                    ? registry.encode(subject, JsonValues.parse(text, budget))
                    : result;
        } catch (IOException | IllegalArgumentException e) {
            return new DecodedRecord.Mismatch("", String.valueOf(e.getMessage()));
        }
    }
}
