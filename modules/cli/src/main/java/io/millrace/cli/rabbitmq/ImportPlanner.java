package io.millrace.cli.rabbitmq;

import io.millrace.cli.rabbitmq.Definitions.Binding;
import io.millrace.cli.rabbitmq.Definitions.Exchange;
import io.millrace.cli.rabbitmq.ImportPlan.PlannedQueue;
import io.millrace.cli.rabbitmq.ImportPlan.PlannedTopic;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.link.BridgeHeaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Translates definitions: an exchange becomes a topic, a queue becomes a queue, and its bindings to one exchange
/// become a view. The first view has the name of the queue, so that workers need to know only that name.
final class ImportPlanner {

    /// The cluster's limit for one topic.
    private static final int MAX_VIEWS = 100;

    private static final List<String> DIFFERENCES_OF_ALL_QUEUES = List.of(
            "a job that is rejected, has expired or has used up its retries becomes a dead letter; there are at most %d retries, after pauses"
                    .formatted(QueueTranslation.MAX_RETRIES),
            "a worker holds a job for 30 seconds by default, unless it renews the lock");

    private final Definitions definitions;
    private final String prefix;
    private final TopicNames names;
    private final List<ReportLine> remarks = new ArrayList<>();

    // All of these are by the names in RabbitMQ.
    private final Map<String, Exchange> exchanges = new TreeMap<>();
    private final Map<String, QueueTranslation> queues = new TreeMap<>();
    private final Map<String, String> topicNames = new HashMap<>();
    private final Map<String, String> queueNames = new HashMap<>();
    private final Map<String, Map<String, List<Binding>>> bindingsByQueue = new HashMap<>();
    private final Map<String, SortedSet<String>> queuesByExchange = new HashMap<>();

    private ImportPlanner(Definitions definitions, String prefix) {
        this.definitions = definitions;
        this.prefix = prefix;
        this.names = new TopicNames(prefix);
        definitions.exchanges().forEach(exchange -> exchanges.put(exchange.name(), exchange));
        definitions.queues().forEach(queue -> queues.put(queue.name(), new QueueTranslation(queue)));
    }

    /// @param prefix comes before every name
    static ImportPlan plan(Definitions definitions, String prefix) {
        return new ImportPlanner(definitions, prefix).plan();
    }

    private ImportPlan plan() {
        for (var name : queues.keySet().stream().sorted(names.precedence()).toList())
            queueNames.put(name, names.claimForQueue(name));
        for (var name : exchanges.keySet().stream().sorted(names.precedence()).toList())
            topicNames.put(name, names.claim(name, ".exchange"));
        definitions.bindings().forEach(this::addBinding);
        var topics = exchanges.values().stream().map(this::topicOf).toList();
        var planned = queues.values().stream()
                .flatMap(queue -> queueOf(queue).stream())
                .toList();
        addGeneralRemarks();
        remarks.addAll(definitions.leftOut());
        return new ImportPlan(topics, planned, remarks.stream().distinct().toList());
    }

    private void addBinding(Binding binding) {
        var name = binding.source() + " -> " + binding.destination();
        if (!binding.isToQueue()) {
            differs("binding", name, "topics do not route to topics; producers have to write to both");
        } else if (!exchanges.containsKey(binding.source()) || !queues.containsKey(binding.destination())) {
            differs("binding", name, "not imported, since the file lacks its exchange or its queue");
        } else {
            bindingsByQueue
                    .computeIfAbsent(binding.destination(), _ -> new TreeMap<>())
                    .computeIfAbsent(binding.source(), _ -> new ArrayList<>())
                    .add(binding);
            boundQueues(binding.source()).add(binding.destination());
            if (binding.arguments().containsValue(BindingFilter.EXPORTED_VOID))
                differs(
                        "binding",
                        name,
                        "a header with any value matches \"undefined\", since RabbitMQ exports a missing value as this text");
        }
    }

    private PlannedTopic topicOf(Exchange exchange) {
        var name = localName("exchange", exchange.name(), topicNames);
        differences(exchange).forEach(detail -> differs("exchange", exchange.name(), detail));
        long ttlMs = sharedTtlMs(exchange.name());
        var config = new TreeMap<String, String>();
        config.put(TopicSettings.CLEANUP_POLICY.name(), "delete");
        config.put(TopicSettings.DELIVERY_TTL.name(), Long.toString(ttlMs));
        if (exchange.isDelayed()) config.put(TopicSettings.DELIVERY_DELAY.name(), "on");
        var ttl = ttlMs == QueueTranslation.NO_TTL ? "" : ", time to live %d ms".formatted(ttlMs);
        return new PlannedTopic(name, config, "for %s exchange %s%s".formatted(exchange.type(), exchange.name(), ttl));
    }

    private static List<String> differences(Exchange exchange) {
        var lines = new ArrayList<String>();
        if (exchange.isTemporary()) lines.add("its topic is durable, and stays without queues");
        if (exchange.isInternal()) lines.add("producers can write to its topic, unless ACLs forbid that");
        if (exchange.isDelayed()) lines.add("producers set the header deliver-after instead of x-delay");
        if (exchange.routing().equals("headers"))
            lines.add("filters ignore types, so the number 1 equals the string 1");
        exchange.settings().forEach((key, value) -> {
            var effect = key.equals("alternate-exchange")
                    ? "what no view shows stays in the topic; a shadow should have only the binding keys of the queues, or RabbitMQ stops using that exchange"
                    : "not applied";
            if (!key.equals("delayed-type")) lines.add("%s=%s: %s".formatted(key, Definitions.text(value), effect));
        });
        return lines;
    }

    /// A time to live belongs to the topic. The longest counts, so that nothing expires earlier than in RabbitMQ.
    private long sharedTtlMs(String exchange) {
        var all = boundQueues(exchange).stream()
                .mapToLong(queue -> Objects.requireNonNull(queues.get(queue)).ttlMs())
                .summaryStatistics();
        return all.getCount() == 0 || all.getMin() == QueueTranslation.NO_TTL ? QueueTranslation.NO_TTL : all.getMax();
    }

    /// Empty if the queue would miss messages.
    private Optional<PlannedQueue> queueOf(QueueTranslation translation) {
        var queue = translation.queue().name();
        var name = localName("queue", queue, queueNames);
        var views = new ArrayList<PlannedTopic>();
        for (var bound : bindingsByQueue.getOrDefault(queue, Map.of()).entrySet()) {
            var exchange = Objects.requireNonNull(exchanges.get(bound.getKey()));
            var topic = Objects.requireNonNull(topicNames.get(exchange.name()));
            var view = views.isEmpty() ? name : names.claim(queue + "." + exchange.name(), ".view");
            if (!BindingFilter.TYPES.contains(exchange.routing()))
                return fail(
                        name,
                        "no filter routes like %s, an exchange of type %s"
                                .formatted(exchange.name(), exchange.routing()));
            if (boundQueues(exchange.name()).headSet(queue).size() >= MAX_VIEWS)
                return fail(name, "topic %s can have only %d views".formatted(topic, MAX_VIEWS));
            if (exchange.routing().equals("headers")
                    && bound.getValue().stream().anyMatch(BindingFilter::hasBinaryValue))
                return fail(
                        name,
                        "a binding to %s has a binary value, and filters compare only text".formatted(exchange.name()));
            var filter = BindingFilter.of(view, exchange.routing(), bound.getValue());
            if (HeaderFilter.parse(filter) instanceof HeaderFilter.Result.Invalid(var message))
                return fail(
                        name, "its bindings to %s do not fit into a filter: %s".formatted(exchange.name(), message));
            var settings = Map.of(ViewSettings.SOURCE.name(), topic, ViewSettings.FILTER.name(), filter);
            views.add(new PlannedTopic(view, settings, topic + " where " + filter));
            if (sharedTtlMs(exchange.name()) != translation.ttlMs())
                differs(
                        "queue",
                        queue,
                        "message-ttl=%d: not applied to topic %s, whose other queues keep messages for longer"
                                .formatted(translation.ttlMs(), topic));
        }
        var planned = new PlannedQueue(name, views, translation.settings(views.isEmpty()));
        if (views.size() > 1)
            differs("queue", queue, "its workers subscribe to " + String.join(" and ", planned.reads()));
        translation.differences(name).forEach(detail -> differs("queue", queue, detail));
        return Optional.of(planned);
    }

    private void addGeneralRemarks() {
        if (!queues.isEmpty()) DIFFERENCES_OF_ALL_QUEUES.forEach(detail -> differs("queues", "", detail));
        if (definitions.queues().stream().anyMatch(queue -> queue.type().equals("quorum")))
            differs("queues", "", "former quorum queues ignore priorities, unless they get --priority");
        if (bindingsByQueue.isEmpty()) return;
        differs("exchanges", "", "their topics keep finished messages too, for retention.ms");
        differs(
                "exchanges",
                "",
                "there is no default exchange; to reach one bound queue, write to the source of its view with the header %s=QUEUE"
                        .formatted(BridgeHeaders.TO_QUEUE));
    }

    private SortedSet<String> boundQueues(String exchange) {
        return queuesByExchange.computeIfAbsent(exchange, _ -> new TreeSet<>());
    }

    private String localName(String kind, String original, Map<String, String> chosen) {
        var name = Objects.requireNonNull(chosen.get(original));
        if (!name.equals(prefix + original))
            differs(kind, original, "is called %s, since its name is taken or not valid for a topic".formatted(name));
        return name;
    }

    private void differs(String kind, String name, String detail) {
        remarks.add(ReportLine.differs(kind, name, detail));
    }

    private Optional<PlannedQueue> fail(String queue, String reason) {
        remarks.add(new ReportLine(ReportLine.Result.FAILED, "queue", queue, reason));
        return Optional.empty();
    }
}
