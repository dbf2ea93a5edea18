package io.millrace.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The errors of clients that use the wrong port or the wrong protocol.
class ForeignProtocolTest {

    private static TestCertificate certificate;

    @BeforeAll
    static void createCertificate() throws GeneralSecurityException {
        certificate = TestCertificate.create();
    }

    private static TestServer plainServer() {
        return new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
    }

    private static TestServer tlsServer() {
        return new TestServer(
                1, TestLimits.wide(), TestClock.REAL, (_, frame) -> TestServer.echo(frame), certificate::serverEngine);
    }

    private static TestServer.Peer connectWithTls(TestServer server) throws IOException {
        var address = server.listener.address();
        return certificate.client(new Socket(address.getAddress(), address.getPort()), "TLSv1.3");
    }

    @Test
    void aTlsClientLearnsThatTheListenerHasNoTls() {
        try (var server = plainServer()) {
            var failure = assertThrows(SSLException.class, () -> {
                try (var client = connectWithTls(server)) {
                    client.send(1);
                }
            });
            assertEquals("Unsupported or unrecognized SSL message", failure.getMessage());
            TestServer.await("the end", () -> server.closedFor(CloseReason.FRAME_SIZE) == 1);
        }
    }

    @Test
    void anHttpClientLearnsThatThisIsNotTheHttpPort() throws IOException {
        try (var server = plainServer();
                var client = server.connect()) {
            assertIsTold(client);
        }
        try (var server = tlsServer();
                var plain = server.connect();
                var encrypted = connectWithTls(server)) {
            assertIsTold(plain);
            assertIsTold(encrypted);
        }
    }

    private static void assertIsTold(TestServer.Peer client) throws IOException {
        client.out.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
        var response = new String(client.in.readAllBytes(), US_ASCII);
        assertTrue(response.startsWith("HTTP/1.1 400 Bad Request\r\n"), response);
        assertTrue(response.contains("\r\n\r\nThis port is for Kafka clients."), response);
    }

    /// It would take an answer for the size of a response, and allocate that.
    @Test
    void aKafkaClientWithoutTlsGetsNothing() throws IOException {
        try (var server = tlsServer();
                var client = server.connect()) {
            client.send(1);
            assertEquals(0, client.in.readAllBytes().length);
        }
    }
}
