package io.millrace.http.server;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/// Encrypts the connections of an [HttpListener], and knows which certificates of clients are valid. Thread-safe.
@FunctionalInterface
public interface ServerTls {

    /// An engine in server mode for the connection of a client.
    SSLEngine createEngine(InetSocketAddress client);

    /// Whether a new handshake would accept the certificate of this session, if it has any. Otherwise its connection
    /// is closed. It is asked before each request and once a second, so it must be cheap.
    default boolean trusts(SSLSession session) {
        return true;
    }
}
