package io.millrace.http.rest.queue;

import io.millrace.client.queue.NewQueue;
import io.millrace.client.queue.QueueSettings;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.json.JsonFields;
import io.millrace.json.JsonOutput;
import io.millrace.model.Unit;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/// Reads the bodies of requests about queues.
final class QueueBodies {

    private static final String NEW_QUEUE =
            "for example {\"name\": \"jobs\", \"retries\": 5, \"backoff_ms\": 1000, \"order\": \"key\"}";
    private static final String CHANGE = "for example {\"retries\": 8, \"ttl_ms\": 86400000}";
    private static final String REDRIVE = "for example {\"reason\": \"rejected\", \"dry_run\": true}";
    private static final Set<String> ONLY_OF_NEW_QUEUES =
            Set.of("name", "topic", "num_partitions", "replication_factor");

    private QueueBodies() {}

    static NewQueue parseNew(byte[] body) throws Problem {
        return RequestJson.parse(body, NEW_QUEUE, json -> {
            var queue = read(json, true);
            if (queue.name().isEmpty()) throw json.invalid("the name of the queue is missing");
            return queue;
        });
    }

    static QueueSettings parseChange(byte[] body) throws Problem {
        return RequestJson.parse(body, CHANGE, json -> read(json, false).settings());
    }

    /// A field with null counts as missing.
    private static NewQueue read(JsonFields<Problem> json, boolean isNew) throws Problem {
        var texts = new HashMap<String, String>();
        var numbers = new HashMap<String, Long>();
        Boolean priority = null;
        for (var field = json.nextField(); field != null; field = json.nextField()) {
            if (!isNew && ONLY_OF_NEW_QUEUES.contains(field)) throw json.invalid(field + " cannot be changed here");
            if (json.isNull()) continue;
            switch (field) {
                case "name", "topic", "order" -> texts.put(field, json.text());
                case "num_partitions", "replication_factor" -> numbers.put(field, json.number(1, Short.MAX_VALUE));
                case "retries" -> numbers.put(field, json.number(Long.MAX_VALUE));
                case "backoff_ms", "max_backoff_ms", "lock_ms", "delay_ms" ->
                    numbers.put(field, RequestJson.millis(json, 0, Long.MAX_VALUE));
                case "ttl_ms" -> numbers.put(field, limitMs(json, QueueSettings::parseTtlMs));
                case "keep_dead_ms" -> numbers.put(field, limitMs(json, QueueSettings::parseDeadRetentionMs));
                case "priority" -> priority = json.flag();
                default -> throw json.unknownField();
            }
        }
        var settings = new QueueSettings(
                numbers.get("retries"),
                numbers.get("backoff_ms"),
                numbers.get("max_backoff_ms"),
                texts.get("order"),
                priority,
                numbers.get("lock_ms"),
                numbers.get("ttl_ms"),
                numbers.get("delay_ms"),
                numbers.get("keep_dead_ms"));
        return new NewQueue(
                texts.getOrDefault("name", ""),
                texts.get("topic"),
                toInt(numbers.get("num_partitions")),
                toInt(numbers.get("replication_factor")),
                settings);
    }

    private static long limitMs(JsonFields<Problem> json, ToLongBiFunction<String, Unit> parser) throws Problem {
        var typed = json.setting();
        try {
            return parser.applyAsLong(typed, Unit.MILLISECONDS);
        } catch (IllegalArgumentException e) {
            throw json.invalid("%s: '%s' %s".formatted(json.name(), typed, e.getMessage()));
        }
    }

    private static @Nullable Integer toInt(@Nullable Long number) {
        return number == null ? null : number.intValue();
    }

    /// A purge that ignored a field such as `dry_run` would lose messages.
    static void requireNoFields(byte[] body) throws Problem {
        if (body.length == 0) return;
        RequestJson.parse(body, "send no body, or {}", json -> {
            if (json.nextField() != null) throw json.unknownField();
            return true;
        });
    }

    /// The body for the redrive of a dead-letter topic that selects the dead letters of the queue.
    static byte[] toRedrive(byte[] body, String queue) throws Problem {
        return RequestJson.parse(body.length == 0 ? "{}".getBytes(StandardCharsets.UTF_8) : body, REDRIVE, json -> {
            var out = new JsonOutput().startObject().field("group", queue);
            var to = "group";
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "to" -> to = json.text();
                    case "reason" -> out.field(field, json.text());
                    case "max" -> out.field(field, json.number(Long.MAX_VALUE));
                    case "dry_run" -> out.field(field, json.flag());
                    default -> throw json.unknownField();
                }
            }
            return out.field("to", to).endObject().toBytes();
        });
    }
}
