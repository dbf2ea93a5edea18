package io.millrace.client;

import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sends the Kafka requests of one client to the nodes of a cluster. The command line has no more than this; the
/// REST API has a [KafkaSession].
public interface RequestSender {

    /// The node for requests that every node can answer.
    int nodeId();

    /// Sends a request to a node, and waits for the response.
    ///
    /// @param response the type of the response; with acks=0 it is empty
    /// @throws UnansweredException when there is no response in time; the request may have been carried out
    <R extends ApiMessage> R send(
            int node, ApiKeys api, int version, ApiMessage request, Class<R> response, Duration timeout)
            throws UnansweredException, InterruptedException;
}
