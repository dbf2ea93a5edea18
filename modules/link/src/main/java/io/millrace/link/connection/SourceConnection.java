package io.millrace.link.connection;

import io.millrace.config.HostPort;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiMessage;

/// A client of one broker of another cluster. Connects with the first request, and again with the first request
/// after a failure. Requests are pipelined, and answered in their order. Belongs to one event loop.
public interface SourceConnection {

    /// Opens the connections of one link. Any thread.
    interface Factory {

        SourceConnection open(HostPort broker, Loop loop);
    }

    /// Sends a request. The promise completes exactly once, after `timeout` at the latest, and never before this
    /// method returns.
    ///
    /// The records of a Fetch response are views of the receive buffer, which are valid only while the callbacks
    /// of the promise run. Other responses may be kept.
    <R extends ApiMessage> Task<R> send(Call<R> call, Duration timeout);

    /// Fails the pending requests and all later requests.
    void close();
}
