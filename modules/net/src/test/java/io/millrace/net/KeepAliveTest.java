package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;

class KeepAliveTest {

    @Test
    void aDeadHostIsNoticedWithinSeconds() throws IOException {
        try (var socket = SocketChannel.open()) {
            KeepAlive.enable(socket);
            assertTrue(socket.getOption(StandardSocketOptions.SO_KEEPALIVE));
            assertEquals(5, socket.getOption(ExtendedSocketOptions.TCP_KEEPIDLE));
            assertEquals(2, socket.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL));
            assertEquals(3, socket.getOption(ExtendedSocketOptions.TCP_KEEPCOUNT));
        }
    }
}
