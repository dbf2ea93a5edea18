package io.millrace.request.coordinator;

import io.millrace.model.Promise;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// The Kafka API clients of one event loop, one per node and channel, including this node itself. Used on that
/// loop.
///
/// A channel returns responses in the order of the requests. Requests that must not wait for each other need
/// different channels.
public final class BrokerClients {

    private record ChannelKey(int node, int channel) {}

    private final Map<ChannelKey, BrokerClient> clients = new HashMap<>();
    private final Function<Integer, BrokerClient> factory;

    /// @param factory creates a new client for a node id
    public BrokerClients(Function<Integer, BrokerClient> factory) {
        this.factory = factory;
    }

    /// Creates the clients of each event loop.
    ///
    /// @param purpose for logs and metrics; from a small fixed set
    public static PerShard<BrokerClients> perShard(ShardContext context, Shards shards, String purpose) {
        return new PerShard<>(
                shards,
                shard -> new BrokerClients(node -> node == context.nodeId()
                        ? shards.localClient(shard)
                        : context.peers().brokerClient(node, shard.loop(), purpose)));
    }

    public Promise<Outcome> send(int node, ApiKeys api, int version, ApiMessage request, Duration timeout) {
        return send(node, 0, api, version, request, timeout);
    }

    /// @param channel any number; a client is created for each one that is used
    public Promise<Outcome> send(
            int node, int channel, ApiKeys api, int version, ApiMessage request, Duration timeout) {
        return clients.computeIfAbsent(new ChannelKey(node, channel), _ -> factory.apply(node))
                .send(api, (short) version, request, timeout);
    }

    public void close() {
        clients.values().forEach(BrokerClient::close);
        clients.clear();
    }
}
