package io.millrace.replica.fetch;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.ByteRateLimiter;
import java.util.List;

/// Limits how fast this node copies records of partitions where it is not in sync, such as those that a
/// reassignment adds. All shards of the node share it.
///
/// Kafka's tools set a rate for the leader and one for the follower, and name the replicas that each applies to.
/// The lower one counts, for all bytes. Replicas that they do not name share `replica.catchup.bytes.per.second`,
/// which limits only the [FetchedBacklog].
public final class CatchUpThrottle {

    private final ByteRateLimiter byDefault = new ByteRateLimiter();
    private final ByteRateLimiter byRequest = new ByteRateLimiter();

    /// Counts bytes that were fetched, and returns how long to wait before the next fetch.
    ///
    /// @param bytes  the size of the follower's last fetch; 0 to ask again
    /// @param server the effective settings of this node
    long delayNs(Follower follower, int bytes, long nowNs, ClusterImage image, ConfigValues server) {
        long requested = requestedRate(follower, image, server);
        if (requested != Long.MAX_VALUE) return byRequest.delayNs(nowNs, bytes, Math.max(1, requested));
        if (follower.lastBacklogBytes() == 0) return 0;
        int backlogBytes = Math.min(bytes, follower.lastBacklogBytes());
        return byDefault.delayNs(nowNs, backlogBytes, server.get(ServerSettings.CATCH_UP_RATE));
    }

    /// In bytes per second; `Long.MAX_VALUE` if no limit was requested for this replica.
    private static long requestedRate(Follower follower, ClusterImage image, ConfigValues server) {
        var topic = ConfigValues.of(image.config(ConfigResource.topic(follower.topic())));
        long rate = Long.MAX_VALUE;
        if (isNamed(topic, TopicSettings.FOLLOWER_THROTTLED, follower, follower.nodeId()))
            rate = server.get(ServerSettings.FOLLOWER_THROTTLED_RATE);
        if (isNamed(topic, TopicSettings.LEADER_THROTTLED, follower, follower.leader())) {
            var leader = ConfigValues.of(image.config(ConfigResource.ALL_BROKERS))
                    .overriddenBy(image.config(ConfigResource.broker(follower.leader())));
            rate = Math.min(rate, leader.get(ServerSettings.LEADER_THROTTLED_RATE));
        }
        return rate;
    }

    private static boolean isNamed(ConfigValues topic, ConfigKey<List<String>> setting, Follower follower, int node) {
        if (!topic.isSet(setting.name())) return false;
        var replicas = topic.get(setting);
        return replicas.contains("*") || replicas.contains(follower.id().index() + ":" + node);
    }
}
