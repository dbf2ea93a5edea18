package io.millrace.node.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.http.server.HttpListener;
import io.millrace.http.server.ServerTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;

class HttpHandshakesTest {

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();

    /// A server matches the name that a client asks for in the task that signs its first answer.
    private final SNIMatcher slowMatcher = new SNIMatcher(StandardConstants.SNI_HOST_NAME) {
        @Override
        public boolean matches(SNIServerName name) {
            if (!name.equals(new SNIHostName("slow.test"))) return true;
            begun.release();
            return mayFinish.join();
        }
    };

    @Test
    void aConnectedClientIsServedWhileAllHandshakesTakeLong() throws Exception {
        var context = context();
        ServerTls tls = _ -> {
            var engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            var parameters = engine.getSSLParameters();
            parameters.setSNIMatchers(List.of(slowMatcher));
            engine.setSSLParameters(parameters);
            return engine;
        };
        var waiting = new ArrayList<Socket>();
        try (var listener = HttpListener.bind(new InetSocketAddress(HOST, 0), tls, 100)) {
            listener.handle("/", exchange -> exchange.sendResponseHeaders(204, -1));
            listener.start();
            int port = listener.address().getPort();
            try (var connected = context.getSocketFactory().createSocket(HOST, port)) {
                get(connected);
                for (int i = 0; i < 40; i++) waiting.add(sendHello(context, port));
                assertTrue(begun.tryAcquire(1, TimeUnit.MINUTES));
                for (int i = 0; i < 20; i++) get(connected);
            } finally {
                mayFinish.complete(true);
                for (var socket : waiting) socket.close();
            }
        }
    }

    private static void get(Socket socket) throws IOException {
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
        var response = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        var head = response.lines().takeWhile(line -> !line.isEmpty()).toList();
        assertEquals("HTTP/1.1 204 No Content", head.getFirst());
    }

    private static Socket sendHello(SSLContext context, int port) throws IOException {
        var engine = context.createSSLEngine("slow.test", port);
        engine.setUseClientMode(true);
        var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        var socket = new Socket(HOST, port);
        socket.getOutputStream().write(hello.array(), 0, hello.position());
        return socket;
    }

    private static SSLContext context() throws GeneralSecurityException {
        var authority = CertificateAuthority.ofCluster("a test");
        var server = authority.issue(
                CertificateSubject.server("localhost", List.of("localhost")), Instant.now(), Duration.ofDays(1));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(server.toKeyStore("changeit"), "changeit".toCharArray());
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authority.toTrustStore());
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
