package io.millrace.client.read;

import io.millrace.client.UnansweredException;
import java.time.Duration;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/// Fetches from the leaders of partitions with the rights of this node.
@FunctionalInterface
public interface NodeFetches {

    /// The version of the Fetch API: the last one with names of topics.
    int VERSION = 12;

    /// Sends a request to a node, and waits for the response. The request may be a long poll: no other request
    /// waits for it.
    ///
    /// @throws UnansweredException when there is no response in time
    FetchResponseData fetch(int node, FetchRequestData request, Duration timeout)
            throws UnansweredException, InterruptedException;
}
