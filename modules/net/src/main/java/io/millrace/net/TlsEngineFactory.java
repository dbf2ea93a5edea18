package io.millrace.net;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;

/// Creates the TLS engines of a listener's connections, with the certificates and trust of that moment.
@FunctionalInterface
public interface TlsEngineFactory {

    /// An engine in server mode, for one connection. Called on the connection's loop, so it must not block.
    SSLEngine createEngine(InetSocketAddress remoteAddress);
}
