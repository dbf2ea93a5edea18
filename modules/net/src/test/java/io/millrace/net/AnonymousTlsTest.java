package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Connections that are encrypted after their first frame.
class AnonymousTlsTest {

    private static final byte[] ENCRYPT = {1};
    private static final byte[] GET_KEYING_MATERIAL = {2};
    private static final int LARGE = 3 << 20;

    private static TestServer server() {
        return new TestServer(1, TestLimits.wide(), AnonymousTlsTest::respond);
    }

    private static Promise<OutboundFrame> respond(Connection connection, Frame frame) {
        var request = new byte[frame.bytes().remaining()];
        frame.bytes().duplicate().get(request);
        if (Arrays.equals(request, ENCRYPT)) connection.encrypt();
        if (!Arrays.equals(request, GET_KEYING_MATERIAL)) return TestServer.echo(frame);
        frame.release();
        var material = connection.keyingMaterial();
        var response = ByteBuffer.allocate(4 + material.length).putInt(material.length);
        return Promise.completed(OutboundFrame.of(response.put(material).flip()));
    }

    @Test
    void bothEndsGetTheSameKeyingMaterialWhichNoOtherConnectionHas() throws Exception {
        try (var server = server()) {
            var one = encryptedClient(server);
            var other = encryptedClient(server);
            assertEquals(32, one.length);
            assertFalse(Arrays.equals(one, other));
        }
    }

    /// Returns the keying material.
    private static byte[] encryptedClient(TestServer server) throws Exception {
        var client = TestClient.dial(server.loops, 0, server.listener.address());
        TestServer.await("a connection", client::isOpen);
        client.send(ENCRYPT);
        TestServer.await("the response", () -> client.received.size() == 1);
        var material = new CompletableFuture<byte[]>();
        client.onConnection(connection -> connection.encrypt(() -> material.complete(connection.keyingMaterial())));
        var ours = material.get(20, TimeUnit.SECONDS);
        client.send(GET_KEYING_MATERIAL);
        client.send(new byte[LARGE]);
        TestServer.await("two encrypted responses", () -> client.received.size() == 3);
        var received = List.copyOf(client.received);
        assertArrayEquals(ours, received.get(1));
        assertEquals(LARGE, received.get(2).length);
        return ours;
    }

    /// Otherwise somebody else could put data in front of what the peer sends encrypted.
    @Test
    void dataBeforeTheHandshakeClosesTheConnection() throws Exception {
        try (var server = server();
                var client = server.connect()) {
            client.out.write(new byte[] {0, 0, 0, 1, ENCRYPT[0], 0, 0});
            assertArrayEquals(ENCRYPT, client.receive());
            assertTrue(client.isEnded());
            assertEquals(1, server.closedFor(CloseReason.TLS));
        }
    }
}
