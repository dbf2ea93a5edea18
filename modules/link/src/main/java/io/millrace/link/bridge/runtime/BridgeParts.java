package io.millrace.link.bridge.runtime;

import io.millrace.client.KafkaSession;
import io.millrace.link.bridge.amqp.AmqpEndpoint;
import io.millrace.link.bridge.amqp.AmqpException;
import io.millrace.link.bridge.amqp.AmqpTopology;
import io.millrace.link.bridge.amqp.ShadowQueues;
import io.millrace.link.bridge.flow.FlowCounts;
import io.millrace.link.bridge.flow.Route;
import io.millrace.link.bridge.message.Place;
import io.millrace.model.link.BridgeSpec;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.SourceConfig;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What both directions of a bridge are made of. Creating it opens no connection.
///
/// @param link   its name
/// @param shadow null in other modes
record BridgeParts(
        String link,
        BridgeSpec spec,
        AmqpEndpoint endpoint,
        AmqpTopology topology,
        @Nullable ShadowQueues shadow,
        KafkaSession kafka,
        FlowCounts counts) {

    /// @throws IllegalArgumentException if the address, an option or a setting is not valid
    static BridgeParts of(String link, Uuid id, LinkSpec linkSpec, SourceConfig config, KafkaSession kafka) {
        var spec = BridgeSpec.parse(linkSpec.bridge());
        var endpoint = AmqpEndpoint.parse(linkSpec.from(), config);
        var topology = new AmqpTopology(endpoint, link, spec);
        var shadow =
                spec.mode() == BridgeSpec.Mode.SHADOW ? new ShadowQueues(endpoint, link, id, spec, topology) : null;
        return new BridgeParts(link, spec, endpoint, topology, shadow, kafka, new FlowCounts());
    }

    Direction newDirection() {
        return spec.mode().isInbound() ? new Inbound(this) : new Outbound(this);
    }

    /// Asks RabbitMQ for its end.
    ///
    /// @param localName the topic or queue that stands for the end in this cluster
    Route route(String localName) throws AmqpException {
        boolean isCopy = spec.mode().hasExchange();
        var local = new Place(kafka.image().clusterId(), (isCopy ? "topic " : "queue ") + localName);
        var remote = topology.requireRemote();
        return spec.mode().isInbound() ? new Route(remote, local, isCopy) : new Route(local, remote, isCopy);
    }

    /// Ends a sentence about refused messages.
    String lastRefusal() {
        var reason = counts.lastRefusal();
        return reason.isEmpty() ? "" : " (the last: " + reason + ")";
    }
}
