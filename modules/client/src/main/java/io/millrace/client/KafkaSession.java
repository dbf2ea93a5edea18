package io.millrace.client;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.Operation;
import io.millrace.model.activity.ClientIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/// Sends the Kafka requests of one client, with its rights and quotas.
public interface KafkaSession extends RequestSender {

    /// The client id of all requests.
    String CLIENT_ID = "http";

    /// Whether a client is the command line or the REST API. All runs of each share a client id, so they seem
    /// connected also after they have ended.
    static boolean isOwnClient(ClientIdentity client) {
        return client.clientId().equals(CLIENT_ID) || client.clientId().equals(ClientIdentity.COMMAND_LINE_ID);
    }

    /// The id of this node.
    @Override
    int nodeId();

    @Override
    String user() throws InterruptedException;

    /// The groups in the token with which the client has logged in, such as `Group:finance`.
    default Set<String> userGroups() throws InterruptedException {
        return Set.of();
    }

    /// A request that waits calls this about once a second.
    ///
    /// @throws ClientException with [Failure.SessionEnded] if the session can send no more requests
    default void requireOpen() throws ClientException, InterruptedException {
        if (!isOpen()) throw new ClientException(new Failure.SessionEnded());
    }

    /// Sends as the same user even if the login has ended. Only for leaving a group, whose other members would
    /// otherwise wait for a timeout.
    default RequestSender forLeaving() {
        return this;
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
