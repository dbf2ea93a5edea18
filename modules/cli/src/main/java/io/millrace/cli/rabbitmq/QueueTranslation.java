package io.millrace.cli.rabbitmq;

import io.millrace.cli.rabbitmq.Definitions.Queue;
import io.millrace.client.queue.QueueSettings;
import io.millrace.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Translates the arguments and policies of one queue into settings, and says what is lost.
record QueueTranslation(Queue queue) {

    /// Nodes of all releases allow so many by default.
    static final long MAX_RETRIES = 9;

    /// As `delivery.ttl.ms`: only messages with an expiration of their own expire.
    static final long NO_TTL = 0;

    /// @param hasOwnTopic otherwise the time to live is a setting of the exchange's topic
    QueueSettings settings(boolean hasOwnTopic) {
        long limit = number("delivery-limit", -1);
        long retries = limit < 0 ? MAX_RETRIES : Math.clamp(limit, 1, MAX_RETRIES);
        boolean hasPriority = number("max-priority", 0) > 0;
        return new QueueSettings(
                retries, null, null, null, hasPriority, null, hasOwnTopic ? ttlMs() : null, null, null);
    }

    /// Streams ignore a time to live.
    long ttlMs() {
        return queue.type().equals("stream") ? NO_TTL : Math.max(NO_TTL, number("message-ttl", NO_TTL));
    }

    /// @param name of the queue in this cluster
    List<String> differences(String name) {
        var lines = new ArrayList<String>();
        if (queue.isTemporary()) lines.add("it is durable, and stays without workers");
        if (queue.type().equals("stream"))
            lines.add(
                    "the stream becomes a queue; for readers that each get all messages, use consumer groups on a topic");
        queue.settings().forEach((key, value) -> {
            var difference = difference(key, value, name);
            if (difference != null) lines.add("%s=%s: %s".formatted(key, Definitions.text(value), difference));
        });
        return lines;
    }

    private @Nullable String difference(String key, JsonValue value, String name) {
        return switch (key) {
            case "queue-type" -> null;
            case "message-ttl" -> ttlMs() == NO_TTL ? "not applied; messages wait for a worker" : null;
            case "delivery-limit" -> {
                var retries = settings(false).retries();
                yield Objects.equals(retries, Definitions.number(value)) ? null : "the number of retries is " + retries;
            }
            case "max-priority" -> number(key, 0) > 0 ? "higher priorities are not capped" : "not applied";
            case "dead-letter-exchange" ->
                "dead letters go to the topic dlq.%s, not to that exchange's queues".formatted(name)
                        + (ttlMs() == NO_TTL
                                ? ""
                                : "; if the queue only delays messages, use --backoff or --delay of a queue");
            case "dead-letter-routing-key" -> "dead letters keep their routing key";
            case "dead-letter-strategy" -> "dead letters are always written at least once";
            case "max-length", "max-length-bytes", "overflow" -> "the queue has no maximum length";
            case "max-age" -> "not applied; see retention.ms of its topic";
            case "expires" -> "an unused queue is not deleted";
            case "single-active-consumer" ->
                Definitions.text(value).equals("false")
                        ? null
                        : "all workers get jobs; for order, use --order key or a consumer group";
            case "consumer-timeout" -> "not applied; workers renew their locks, or see --lock of the queue";
            default ->
                key.matches("ha-.*|queue-(mode|version|.*-locator)|.*-(group|cluster)-size")
                        ? "replicas and storage are those of the cluster"
                        : "not applied";
        };
    }

    private long number(String key, long otherwise) {
        return Objects.requireNonNullElse(Definitions.number(queue.settings().get(key)), otherwise);
    }
}
