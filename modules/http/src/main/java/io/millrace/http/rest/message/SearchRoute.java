package io.millrace.http.rest.message;

import io.millrace.client.Subject;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.PartitionSource;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.http.rest.message.MessageSearch.Order;
import io.millrace.http.rest.message.MessageSearch.Result;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.json.FieldFilter;
import io.millrace.metadata.image.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `GET /api/v1/topics/{topic}/search`: finds messages by text, key, header and time, the newest first. A response
/// may come before everything is searched; `next_offsets` is then the `offset` of the next request.
///
/// With `timeout` it waits for new messages that match.
///
/// Partitions without a leader are left out, and named in `missing_partitions`.
public final class SearchRoute implements Route {

    public static final Set<String> PARAMETERS = Set.of(
            "text",
            "key",
            "field",
            "key_as",
            "value_as",
            "from_offset",
            "header",
            "header_value",
            "partition",
            "since",
            "until",
            "order",
            "offset",
            "max",
            "raw",
            "timeout");

    private static final int DEFAULT_MAX = 100;
    private static final int MAX_MAX = 1_000;
    private static final int MAX_TIMEOUT_MS = 60_000;
    private static final int MAX_PARTITIONS = 1_000;

    private final NewRecords newRecords;
    private final RecordDecoder decoder;

    public SearchRoute(NewRecords newRecords, RecordDecoder decoder) {
        this.newRecords = newRecords;
        this.decoder = decoder;
    }

    @Override
    public boolean countsMemory() {
        return true;
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = PartitionLeaders.require(request.kafka(), request.parameter("topic"));
        int max = (int) request.number("max", DEFAULT_MAX, 1, MAX_MAX);
        var filter = new MessageFilter(
                request.option("text").orElse(""),
                request.option("key").orElse(""),
                request.option("header").orElse(""),
                request.option("header_value").orElse(""),
                time(request, "since", Long.MIN_VALUE),
                time(request, "until", Long.MAX_VALUE),
                field(request));
        var timeout = Duration.ofMillis(request.millis("timeout", 0, MAX_TIMEOUT_MS));
        boolean isRaw = request.flag("raw", false);
        var budget = ReadBudget.current();
        budget.skipTooLarge();
        budget.expect(ReadBudget.Use.COLLECT);
        budget.expectDecoding();
        var result =
                timeout.isZero() ? search(request, topic, filter, max) : await(request, topic, filter, max, timeout);
        budget.await(result.messages().stream().mapToLong(budget::costOf).sum());
        var decoded = MessageDecoding.of(request, decoder).decode(topic.name(), result.messages());
        return RestResponse.ofMessages(out -> {
            out.startObject().startArray("messages");
            for (var message : result.messages()) {
                if (isRaw) RawMessageWriter.write(topic.name(), message, out);
                else MessageWriter.write(topic.name(), message, false, out);
            }
            out.endArray().startObject("next_offsets");
            result.next().forEach((partition, offset) -> out.field(partition.toString(), offset));
            out.endObject();
            decoded.writeTo(out);
            SkippedMessages.writeTo(out);
            out.field("complete", result.isComplete())
                    .field("scanned", result.scanned())
                    .field("missing_partitions", List.copyOf(result.missing()))
                    .endObject();
        });
    }

    private static @Nullable FieldFilter field(RestRequest request) throws Problem {
        var text = request.option("field").orElse("");
        if (text.isEmpty()) return null;
        return FieldFilter.parse(text)
                .orElseThrow(() -> Problem.invalid("field is PATH=VALUE", "for example customer.city=Oslo"));
    }

    private static Map<Integer, Long> notBefore(RestRequest request, Map<Integer, Long> firsts) throws Problem {
        long from = request.number("from_offset", 0, 0, Long.MAX_VALUE);
        var limited = new TreeMap<>(firsts);
        limited.replaceAll((_, first) -> Math.max(first, from));
        return limited;
    }

    private static Order order(RestRequest request) throws Problem {
        return switch (request.option("order")
                .orElse(request.option("from_offset").isPresent() ? "oldest" : "newest")) {
            case "newest" -> Order.NEWEST;
            case "oldest" -> Order.OLDEST;
            default -> throw Problem.invalid("order is newest or oldest", "leave it out for newest");
        };
    }

    private static long time(RestRequest request, String name, long defaultMs) throws Problem {
        var text = request.option(name);
        return text.isPresent() ? RequestTime.parse(name, text.get()) : defaultMs;
    }

    private Result search(RestRequest request, Topic topic, MessageFilter filter, int max)
            throws Problem, IOException, InterruptedException {
        var order = order(request);
        var partitions = partitions(request, topic);
        var continued = request.option("offset");
        var start = continued.isPresent() ? StartOffsets.list(request, topic, continued.get(), 0) : null;
        if (start != null) partitions.retainAll(start.keySet());
        if (partitions.size() > MAX_PARTITIONS)
            throw Problem.invalid(
                    "a search has at most %,d partitions".formatted(MAX_PARTITIONS), "choose one with partition=0");
        long sinceMs = filter.sinceMs() == Long.MIN_VALUE ? OffsetLookup.EARLIEST : filter.sinceMs();
        long untilMs = filter.endMs() == Long.MAX_VALUE ? OffsetLookup.LATEST : filter.endMs();
        var kafka = request.kafka();
        var firsts = start != null && order == Order.OLDEST
                ? start
                : OffsetLookup.findReachable(kafka, topic.name(), partitions, sinceMs);
        var ends = start != null && order == Order.NEWEST
                ? start
                : OffsetLookup.findReachable(kafka, topic.name(), partitions, untilMs);
        var reachable = new TreeMap<>(ends);
        reachable.keySet().retainAll(partitions);
        reachable.keySet().retainAll(firsts.keySet());
        requireAny(topic, partitions, reachable.keySet());
        var decoding = MessageDecoding.of(request, decoder);
        var result = new MessageSearch(decoding, topic.name(), order, filter, notBefore(request, firsts), reachable)
                .run(max);
        partitions.removeAll(reachable.keySet());
        partitions.addAll(result.missing());
        return new Result(result.messages(), result.next(), result.isComplete(), result.scanned(), partitions);
    }

    /// The partition that the client has chosen, or all.
    private static Set<Integer> partitions(RestRequest request, Topic topic)
            throws Problem, IOException, InterruptedException {
        var partitions = new TreeSet<Integer>();
        int partition = (int) request.number("partition", -1, 0, Integer.MAX_VALUE);
        if (partition >= 0) {
            PartitionLeaders.requirePartition(request.kafka(), topic, partition);
            return new TreeSet<>(Set.of(partition));
        }
        for (int i = 0; i < topic.partitions().size(); i++) partitions.add(i);
        return partitions;
    }

    private static void requireAny(Topic topic, Set<Integer> partitions, Set<Integer> reachable) throws Problem {
        if (reachable.isEmpty() && !partitions.isEmpty())
            throw Problem.of(
                    Errors.LEADER_NOT_AVAILABLE,
                    Optional.of("no partition has a leader that responds"),
                    Subject.topic(topic.name()));
    }

    /// Waits for new messages, from `offset` on; without it from now on.
    private Result await(RestRequest request, Topic topic, MessageFilter filter, int max, Duration timeout)
            throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var query = new HashMap<>(request.query());
        query.keySet().retainAll(Set.of("partition", "offset"));
        var reading = new RestRequest(kafka, request.parameters(), query, request.headers(), request.body());
        boolean isContinued = query.containsKey("offset");
        var partitions = partitions(request, topic);
        var next = new TreeMap<>(
                isContinued
                        ? StartOffsets.of(reading, topic)
                        : OffsetLookup.findReachable(kafka, topic.name(), partitions, OffsetLookup.LATEST));
        if (isContinued) partitions.retainAll(next.keySet());
        var reachable = new TreeMap<Integer, Long>();
        for (var led :
                PartitionLeaders.group(kafka, topic.name(), next.keySet()).values())
            for (int partition : led) reachable.put(partition, next.getOrDefault(partition, 0L));
        requireAny(topic, partitions, reachable.keySet());
        partitions.removeAll(reachable.keySet());
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        long scanned = 0;
        var decoding = MessageDecoding.of(request, decoder);
        List<StoredMessage> found = new ArrayList<>();
        try (var source = new PartitionSource(kafka, topic.name(), reachable, newRecords)) {
            while (found.isEmpty()) {
                var left = Duration.ofNanos(deadlineNs - System.nanoTime());
                if (!left.isPositive()) break;
                var messages = source.poll(max, left);
                scanned += messages.size();
                filter.select(topic.name(), messages, decoding).stream()
                        .forEach(i -> found.add(messages.get(i).copy()));
            }
            next.putAll(source.nextOffsets());
            return new Result(found, next, true, scanned, partitions);
        }
    }
}
