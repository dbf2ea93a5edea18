package io.millrace.client;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/// Sends the Kafka requests of one client, with its rights and quotas.
public interface KafkaSession extends RequestSender {

    /// The client id of all requests.
    String CLIENT_ID = "http";

    /// The id of this node.
    @Override
    int nodeId();

    @Override
    String user() throws InterruptedException;

    /// The groups in the token with which the client has logged in, such as `Group:finance`.
    default Set<String> userGroups() throws InterruptedException {
        return Set.of();
    }

    /// Where it is.
    InetAddress address();

    /// The newest metadata. What the client may see of it, only a request tells.
    ClusterImage image();

    /// Whether this node cannot reach all leaders, so that the client should use another node.
    default boolean lacksPeers() {
        return false;
    }

    /// Whether the client may do this with a topic of the [#image]. The answer may be a second old, so it only decides
    /// what the client is told: the nodes check each request.
    boolean allows(Operation operation, String topic) throws IOException, InterruptedException;

    @Override
    default Optional<ClusterImage> localImage() {
        return Optional.of(image());
    }
}
