package io.millrace.link.bridge.amqp;

import io.millrace.link.bridge.flow.OutboundFlow;
import io.millrace.link.bridge.message.Place;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Records in RabbitMQ under which names shadows have known an exchange. Unless `cluster_name` is set, each node
/// reports another name for its cluster, and AMQP shows no id.
///
/// A name is recorded as an internal exchange without bindings, which every node has, and no policy deletes. It
/// outlasts the link, as the shadowed records do. The threads of a bridge take turns on this object.
public final class ExchangeAliases implements OutboundFlow.Aliases {

    /// RabbitMQ logs an error for each question about a missing exchange, so answers are kept for a while.
    private static final long MAX_ANSWER_AGE_NS = TimeUnit.MINUTES.toNanos(1);

    /// At the limit, all answers are forgotten.
    private static final int MAX_ANSWERS = 10_000;

    private final AmqpTopology topology;
    private final String exchange;
    private final Map<Integer, Boolean> answers = new HashMap<>();
    private long clearedAtNs = System.nanoTime();

    public ExchangeAliases(AmqpTopology topology, String exchange) {
        this.topology = topology;
        this.exchange = exchange;
    }

    /// Must succeed before a message is stamped with the place.
    public synchronized void add(Place place) throws AmqpException {
        if (answers.getOrDefault(place.id(), false)) return;
        topology.call(channel -> channel.exchangeDeclare(markerOf(place.id()), "fanout", true, false, true, Map.of()));
        answers.put(place.id(), true);
    }

    @Override
    public synchronized boolean contains(int placeId) throws AmqpException {
        if (answers.size() >= MAX_ANSWERS || System.nanoTime() - clearedAtNs > MAX_ANSWER_AGE_NS) {
            answers.clear();
            clearedAtNs = System.nanoTime();
        }
        var answer = answers.get(placeId);
        if (answer == null) {
            var refusal = topology.refusalOf(channel -> channel.exchangeDeclarePassive(markerOf(placeId)));
            if (refusal != null && !refusal.isNotFound()) throw refusal;
            answer = refusal == null;
            answers.put(placeId, answer);
        }
        return answer;
    }

    private String markerOf(int placeId) {
        return "millrace.%08x%08x.via".formatted(exchange.hashCode(), placeId);
    }
}
