package io.millrace.rpc;

import io.millrace.model.Promise;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sends Kafka requests to one other broker. Belongs to one event loop.
///
/// [RemoteBrokerClient] implements it over the network.
public interface BrokerClient extends AutoCloseable {

    /// The outcome of a request.
    sealed interface Outcome {

        /// The response; its type is the one that belongs to the API. It may be kept, and read on any thread.
        record Response(ApiMessage message) implements Outcome {}

        /// No response arrived. The broker may or may not have processed the request.
        ///
        /// @param reason for the log, without a capital letter or a full stop
        record NoResponse(String reason) implements Outcome {}
    }

    /// For a node that is the only one in its cluster: no request gets a response.
    BrokerClient NO_PEERS = new BrokerClient() {

        @Override
        public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
            return Promise.completed(new Outcome.NoResponse("there are no other nodes"));
        }

        @Override
        public void close() {}
    };

    /// Sends a request. The promise completes exactly once, after `timeout` at the latest.
    Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout);

    /// Closes the connection. Pending requests get no response. Later calls do nothing.
    @Override
    void close();
}
