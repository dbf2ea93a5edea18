package io.millrace.client;

import io.millrace.metadata.image.ClusterImage;
import java.net.InetAddress;

/// Sends the Kafka requests of one client, with its rights and quotas.
public interface KafkaSession extends RequestSender {

    /// The client id of all requests.
    String CLIENT_ID = "http";

    /// The id of this node.
    @Override
    int nodeId();

    @Override
    String user() throws InterruptedException;

    /// Where it is.
    InetAddress address();

    /// The newest metadata. What the client may see of it, only a request tells.
    ClusterImage image();
}
