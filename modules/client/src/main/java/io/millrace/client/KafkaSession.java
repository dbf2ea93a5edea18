package io.millrace.client;

import io.millrace.metadata.image.ClusterImage;
import java.net.InetAddress;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sends the Kafka requests of one client, with its rights and quotas.
public interface KafkaSession {

    /// The client id of all requests.
    String CLIENT_ID = "http";

    /// The id of this node.
    int nodeId();

    /// Who the client is, such as `User:alice`.
    String user() throws InterruptedException;

    /// Where it is.
    InetAddress address();

    /// The newest metadata. What the client may see of it, only a request tells.
    ClusterImage image();

    /// Sends a request to a node, and waits for the response.
    ///
    /// @param response the type of the response; with acks=0 it is empty
    /// @throws UnansweredException when there is no response in time; the request may have been carried out
    <R extends ApiMessage> R send(
            int node, ApiKeys api, int version, ApiMessage request, Class<R> response, Duration timeout)
            throws UnansweredException, InterruptedException;
}
