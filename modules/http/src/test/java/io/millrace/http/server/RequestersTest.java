package io.millrace.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Clock;
import io.millrace.model.system.Interruptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Requests wait in the kernel until the listener starts. The clock stands still unless the test moves it.
@EnabledOnOs(OS.LINUX)
class RequestersTest {

    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int ENDS_STREAM_AND_HEADERS = 5;

    private final AtomicLong nowNs = new AtomicLong();
    private final Queue<String> handled = new ConcurrentLinkedQueue<>();

    @AutoClose
    private HttpListener listener;

    @BeforeEach
    void bind() throws IOException {
        var interruptions = new Interruptions(new Clock() {
            @Override
            public long monotonicNs() {
                return nowNs.get();
            }

            @Override
            public long wallMs() {
                return 0;
            }
        });
        interruptions.onTick(false);
        listener = HttpListener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, 100);
        listener.watch(interruptions);
        listener.handle("/", exchange -> {
            handled.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(204, -1);
        });
    }

    @Test
    void afterAFreezeOnlyAClientThatStillWaitsIsServed() throws IOException {
        try (var gone = delete("/gone");
                var waiting = delete("/waiting")) {
            gone.shutdownOutput();
            thaw();
            assertEquals("HTTP/1.1 503", statusOf(gone));
            assertEquals("HTTP/1.1 204", statusOf(waiting));
        }
        assertEquals(List.of("/waiting"), List.copyOf(handled));
    }

    @Test
    void aHealthyNodeServesAClientThatHasClosed() throws IOException {
        try (var gone = delete("/gone")) {
            gone.shutdownOutput();
            listener.start();
            assertEquals("HTTP/1.1 204", statusOf(gone));
        }
    }

    @Test
    void aStreamOfHttp2ThatWasResetDuringAFreezeIsDropped() throws IOException {
        try (var socket = connect("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) {
            sendFrame(socket, SETTINGS, 0, 0, "");
            sendFrame(socket, HEADERS, ENDS_STREAM_AND_HEADERS, 1, postHeaders("/gone"));
            sendFrame(socket, RST_STREAM, 0, 1, "\0\0\0\10");
            sendFrame(socket, HEADERS, ENDS_STREAM_AND_HEADERS, 3, postHeaders("/waiting"));
            thaw();
            var in = new DataInputStream(socket.getInputStream());
            int type;
            do {
                int lengthAndType = in.readInt();
                type = lengthAndType & 0xff;
                in.skipNBytes(5 + (lengthAndType >>> 8));
            } while (type != HEADERS);
        }
        assertTrue(handled.contains("/waiting") && !handled.contains("/gone"), handled::toString);
    }

    /// In HPACK: the method, the scheme, the path and the authority.
    private static String postHeaders(String path) {
        return "\u0083\u0086\4" + (char) path.length() + path + "\1\1a";
    }

    private static void sendFrame(Socket socket, int type, int flags, int stream, String payload) throws IOException {
        var frame = ByteBuffer.allocate(9 + payload.length())
                .putInt(payload.length() << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload.getBytes(ISO_8859_1));
        socket.getOutputStream().write(frame.array());
    }

    private void thaw() {
        nowNs.addAndGet(Interruptions.MIN_FREEZE.toNanos());
        listener.start();
    }

    private Socket delete(String path) throws IOException {
        return connect("DELETE " + path + " HTTP/1.1\r\nHost: a\r\n\r\n");
    }

    private Socket connect(String sent) throws IOException {
        var socket = new Socket();
        socket.connect(listener.address(), 30_000);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(sent.getBytes(ISO_8859_1));
        return socket;
    }

    private static String statusOf(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes(12), ISO_8859_1);
    }
}
