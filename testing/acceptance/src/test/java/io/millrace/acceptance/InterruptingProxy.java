package io.millrace.acceptance;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// A proxy that lets a number of changes through to a broker, and fails all later changes. The cluster is then as
/// the kill of the client would leave it.
final class InterruptingProxy implements AutoCloseable {

    private static final Pattern CHANGES =
            Pattern.compile(".*(CREATE|DELETE|ALTER|UPDATE|COMMIT).*|PRODUCE|END_TXN|LEAVE_GROUP|ELECT_LEADERS");

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    /// Negative when a change has failed.
    private final AtomicInteger allowed = new AtomicInteger(Integer.MAX_VALUE);

    InterruptingProxy() throws IOException {}

    /// Returns the port of the proxy.
    int forwardTo(int port) {
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    var client = server.accept();
                    Thread.ofVirtual().start(() -> serve(client, port));
                }
            } catch (IOException _) {
                // the test is over
            }
        });
        return server.getLocalPort();
    }

    void interruptAfter(int changes) {
        allowed.set(changes);
    }

    /// Lets all changes through again. Returns whether a change has failed.
    boolean resume() {
        return allowed.getAndSet(Integer.MAX_VALUE) < 0;
    }

    private void serve(Socket client, int port) {
        try (client;
                var broker = new Socket(InetAddress.getLoopbackAddress(), port)) {
            while (true) {
                var frame = read(client);
                var body = frame.duplicate();
                var header = RequestHeader.parse(body);
                var request = AbstractRequest.parseRequest(
                                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(body))
                        .request;
                if (isChange(request) && allowed.decrementAndGet() < 0) {
                    var failure = request.getErrorResponse(0, Errors.UNKNOWN_SERVER_ERROR.exception())
                            .data();
                    var head = header.toResponseHeader();
                    write(
                            client,
                            RequestUtils.serialize(head.data(), head.headerVersion(), failure, header.apiVersion()));
                } else {
                    write(broker, frame);
                    write(client, read(broker));
                }
            }
        } catch (IOException _) {
            // the client has ended
        }
    }

    private static boolean isChange(AbstractRequest request) {
        return CHANGES.matcher(request.apiKey().name()).matches()
                && !request.data().toString().contains("validateOnly=true");
    }

    private static ByteBuffer read(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    private static void write(Socket socket, ByteBuffer frame) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                        .putInt(frame.remaining())
                        .put(frame)
                        .array());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
