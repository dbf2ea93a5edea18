package io.millrace.net;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;

/// Opens outbound connections: over sockets ([EventLoopGroup]), or over a simulated network in tests.
public interface Dialer {

    /// Starts to open a connection to `remoteAddress`. Called on `loop`, to which the connection then belongs.
    ///
    /// The handler is not called before this returns.
    ///
    /// @param purpose for metrics and logs, one of a fixed few
    /// @param timeout the connect timeout
    /// @throws RejectedExecutionException when the loops are closing
    OutboundConnection dial(
            InetSocketAddress remoteAddress, String purpose, Loop loop, Duration timeout, DialHandler handler);

    /// How many loops of this process serve accepted connections; 0 if that is not known.
    default int loopCount() {
        return 0;
    }
}
