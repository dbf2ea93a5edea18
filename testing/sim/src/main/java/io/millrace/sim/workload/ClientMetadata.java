package io.millrace.sim.workload;

import io.millrace.model.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A client's cached metadata: topic ids, and the leader and leader epoch of each partition.
public final class ClientMetadata {

    private static final int METADATA = 12;
    private static final int REQUEST_TIMEOUT_MS = 1_000;
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final RetriableErrors TOPIC_ERRORS = RetriableErrors.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    private static final RetriableErrors PARTITION_ERRORS =
            RetriableErrors.of(Errors.LEADER_NOT_AVAILABLE, Errors.LISTENER_NOT_FOUND);

    /// A topic as a Metadata response described it.
    ///
    /// @param leaders the partitions that have a leader
    public record Topic(Uuid id, Map<Integer, Leader> leaders) {

        public @Nullable InetSocketAddress leaderAddress(int partition) {
            var leader = leaders.get(partition);
            return leader == null ? null : leader.address();
        }

        /// The epoch of the partition's leader; -1 when there is none.
        int leaderEpoch(int partition) {
            var leader = leaders.get(partition);
            return leader == null ? -1 : leader.epoch();
        }
    }

    public record Leader(InetSocketAddress address, int epoch) {}

    private final SimKafkaClient client;
    private final Map<String, Topic> cached = new HashMap<>();
    private final Map<String, Promise<Topic>> pending = new HashMap<>();

    ClientMetadata(SimKafkaClient client) {
        this.client = client;
    }

    /// The metadata of a topic. Unless cached, it is requested until a node returns it.
    public Promise<Topic> topic(String name) {
        var known = cached.get(name);
        if (known != null) return Promise.completed(known);
        var before = pending.get(name);
        if (before != null) return before;
        var found = new Promise<Topic>();
        pending.put(name, found);
        request(name);
        return found;
    }

    /// Removes a topic from the cache, because its metadata may be stale.
    public void invalidate(String name) {
        cached.remove(name);
    }

    private void request(String name) {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(name)));
        client.<MetadataResponseData>send(client.randomNode(), request, METADATA, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var topic = result.map(response -> parse(response, name)).orElse(null);
                    if (topic == null) {
                        client.loop().schedule(RETRY_DELAY_NS, () -> request(name));
                        return;
                    }
                    cached.put(name, topic);
                    var waiting = pending.remove(name);
                    if (waiting != null) waiting.complete(topic);
                });
    }

    private static @Nullable Topic parse(MetadataResponseData response, String name) {
        var topic = response.topics().find(name);
        var caller = "a Metadata request for topic " + name;
        if (topic == null || TOPIC_ERRORS.mustRetry(Errors.forCode(topic.errorCode()), caller)) return null;
        var leaders = new HashMap<Integer, Leader>();
        for (var partition : topic.partitions()) {
            var leader = response.brokers().find(partition.leaderId());
            if (PARTITION_ERRORS.mustRetry(Errors.forCode(partition.errorCode()), caller) || leader == null) continue;
            var address = new InetSocketAddress(InetAddress.ofLiteral(leader.host()), leader.port());
            leaders.put(partition.partitionIndex(), new Leader(address, partition.leaderEpoch()));
        }
        return new Topic(topic.topicId(), leaders);
    }
}
