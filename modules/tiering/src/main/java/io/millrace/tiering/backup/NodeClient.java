package io.millrace.tiering.backup;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shards;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.LeaderAppends;
import io.millrace.rpc.BrokerClient;
import io.millrace.tiering.access.StoreAccess;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The [ClusterClient] of a running node.
final class NodeClient implements ClusterClient {

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

    /// For requests to this node, which always responds. A response that came later could not release its file.
    private static final Duration LOCAL_TIMEOUT = Duration.ofMinutes(1);

    private final StoreAccess access;
    private final BrokerClients clients;

    /// Short enough that a node which hangs leaves time for the rest of a backup.
    private final Duration timeout;

    NodeClient(StoreAccess access, Shards shards) {
        this.access = access;
        this.clients =
                BrokerClients.perShard(access.context(), shards, "backups").of(access.shard());
        var part = access.config().tick().dividedBy(6);
        this.timeout = part.compareTo(MIN_TIMEOUT) > 0 ? part : MIN_TIMEOUT;
    }

    @Override
    public ClusterImage image() {
        return access.image();
    }

    /// No topic has an empty name, so all values are inherited. Tiering is on by default wherever a store is.
    @Override
    public Map<String, String> topicDefaults() {
        var defaults =
                new TreeMap<>(access.context().topicValues().apply(image(), "").texts());
        defaults.remove(TopicSettings.REMOTE_STORAGE.name(), "true");
        return defaults;
    }

    @Override
    public <R extends ApiMessage> Promise<Optional<R>> send(
            int node, ApiKeys api, int version, ApiMessage request, Class<R> type) {
        return clients.send(
                        node, api, version, request, node == access.context().nodeId() ? LOCAL_TIMEOUT : timeout)
                .map(outcome -> outcome instanceof BrokerClient.Outcome.Response(var message)
                        ? Optional.of(type.cast(message))
                        : Optional.<R>empty());
    }

    @Override
    public Promise<Errors> append(PartitionId partition, ByteBuffer batch) {
        return LeaderAppends.append(clients, access.shard(), partition, 0, batch);
    }
}
