package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

final class NodeConnectionTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void anIdleConnectionNoticesThatTheNodeHasClosedIt() throws Exception {
        try (var node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var accepted = new FutureTask<>(() -> greet(node.accept()));
            Thread.startVirtualThread(accepted);
            var address = (InetSocketAddress) node.getLocalSocketAddress();
            var config = new AdminClientConfig(Map.of("bootstrap.servers", "127.0.0.1:" + address.getPort()));
            try (var connection = NodeConnection.open(config, address, 1 << 10, TIMEOUT)) {
                assertTrue(connection.isOpen());
                accepted.get().close();
                long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
                while (connection.isOpen()) assertTrue(System.nanoTime() - deadlineNs < 0, "it still counts as open");
            }
        }
    }

    /// Answers the first request, which is ApiVersions.
    private static Socket greet(Socket client) throws IOException {
        var in = new DataInputStream(client.getInputStream());
        in.skipNBytes(in.readInt());
        var body = Utils.toArray(MessageUtil.toByteBufferAccessor(new ApiVersionsResponseData(), (short) 3)
                .buffer());
        var out = new DataOutputStream(client.getOutputStream());
        out.writeInt(Integer.BYTES + body.length);
        out.writeInt(0); // the correlation id
        out.write(body);
        return client;
    }
}
