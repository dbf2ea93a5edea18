package io.millrace.http.server;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.server.HTTP2CServerConnectionFactory;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.jspecify.annotations.Nullable;

/// Configures HTTP/1.1, HTTP/2 and TLS. A connection changes to HTTP/2 if it begins with its preface.
final class Protocols {

    private static final int MAX_REQUEST_HEAD_BYTES = 32 << 10;

    /// A response may repeat the URL of its request, escaped.
    private static final int MAX_RESPONSE_HEAD_BYTES = 128 << 10;

    /// For one connection. It is high because Java's client fails further requests.
    private static final int MAX_STREAMS = 2_048;

    /// What a stream may send before its handler reads it. A connection may send four times as much.
    private static final int WINDOW_BYTES = 128 << 10;

    private Protocols() {}

    /// The first factory gets new connections.
    static ConnectionFactory[] factories(@Nullable ServerTls tls) {
        var config = new HttpConfiguration();
        config.setSendServerVersion(false);
        config.setRequestHeaderSize(MAX_REQUEST_HEAD_BYTES);
        config.setMaxResponseHeaderSize(MAX_RESPONSE_HEAD_BYTES);
        config.setHeaderCacheSize(0); // it would take some 100 KB for each connection
        config.setHeaderCacheCaseSensitive(true);
        config.setHttpCompliance(HttpCompliance.STRICT);
        // Names of groups and subjects may have any character. Handlers split the raw path, and it names no file.
        config.setUriCompliance(UriCompliance.UNSAFE);
        var http1 = new HttpConnectionFactory(config);
        var http2 = new Http2(config);
        http2.setMaxConcurrentStreams(MAX_STREAMS);
        http2.setInitialSessionRecvWindow(4 * WINDOW_BYTES);
        http2.setInitialStreamRecvWindow(WINDOW_BYTES);
        http2.setConnectProtocolEnabled(false);
        return tls == null
                ? new ConnectionFactory[] {http1, http2}
                : new ConnectionFactory[] {new Tls(tls, http1), http1, http2};
    }

    /// Ignores `Upgrade: h2c`. RFC 9113 deprecates it, and it would lead past the rules of a proxy.
    private static final class Http2 extends HTTP2CServerConnectionFactory {

        Http2(HttpConfiguration config) {
            super(config);
        }

        @Override
        public @Nullable Connection upgradeConnection(
                Connector connector, EndPoint endPoint, MetaData.Request request, HttpFields.Mutable response) {
            return request.getMethod().equals("PRI")
                    ? super.upgradeConnection(connector, endPoint, request, response)
                    : null;
        }
    }

    /// Encrypts with the node's engines, so that renewed certificates and changed settings apply.
    private static final class Tls extends AbstractConnectionFactory {

        private final ServerTls engines;
        private final ConnectionFactory next;
        private final Executor handshakes = QueuedTlsConnection.newQueue();

        Tls(ServerTls engines, ConnectionFactory next) {
            super("ssl");
            this.engines = engines;
            this.next = next;
        }

        @Override
        public Connection newConnection(Connector connector, EndPoint endPoint) {
            var engine = engines.createEngine((InetSocketAddress) endPoint.getRemoteSocketAddress());
            engine.setHandshakeApplicationProtocolSelector(Tls::selectProtocol);
            var tls = new QueuedTlsConnection(connector, endPoint, engine, handshakes);
            tls.getSslEndPoint().setConnection(next.newConnection(connector, tls.getSslEndPoint()));
            return configure(tls, connector, endPoint);
        }

        /// HTTP/2 forbids many cipher suites of TLS 1.2, which the settings may have chosen.
        private static String selectProtocol(SSLEngine engine, List<String> offered) {
            if (offered.contains("h2")
                    && engine.getHandshakeSession().getProtocol().equals("TLSv1.3")) return "h2";
            return offered.contains("http/1.1") ? "http/1.1" : "";
        }
    }
}
