package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MetricsCollector;
import com.rabbitmq.client.WriteListener;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.ConnectionParams;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.FrameHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/// Stands between the library and a socket, so that [ContentHeaders] gets properties as RabbitMQ has sent them.
record WrappingFrameHandler(FrameHandler socket) implements FrameHandler {

    /// A factory whose connections have such a handler.
    static ConnectionFactory newFactory() {
        return new ConnectionFactory() {
            @Override
            protected AMQConnection createConnection(
                    ConnectionParams params, FrameHandler socket, MetricsCollector metrics) {
                return super.createConnection(params, new WrappingFrameHandler(socket), metrics);
            }
        };
    }

    @Override
    public @Nullable Frame readFrame() throws IOException {
        var frame = socket.readFrame();
        return frame != null && frame.getType() == AMQP.FRAME_HEADER ? ContentHeaders.wrap(frame) : frame;
    }

    @Override
    public void setTimeout(int timeoutMs) throws SocketException {
        socket.setTimeout(timeoutMs);
    }

    @Override
    public int getTimeout() throws SocketException {
        return socket.getTimeout();
    }

    @Override
    public void sendHeader() throws IOException {
        socket.sendHeader();
    }

    @Override
    public void initialize(AMQConnection connection) {
        socket.initialize(connection);
    }

    @Override
    public void startProcessing() {
        socket.startProcessing();
    }

    @Override
    public void finishConnectionNegotiation() {
        socket.finishConnectionNegotiation();
    }

    @Override
    public void setFrameMax(int bytes) {
        socket.setFrameMax(bytes);
    }

    @Override
    public void writeFrame(Frame frame) throws IOException {
        socket.writeFrame(frame);
    }

    @Override
    public void flush(WriteListener listener) throws IOException {
        socket.flush(listener);
    }

    @Override
    public void close() {
        socket.close();
    }

    @Override
    public InetAddress getLocalAddress() {
        return socket.getLocalAddress();
    }

    @Override
    public int getLocalPort() {
        return socket.getLocalPort();
    }

    @Override
    public InetAddress getAddress() {
        return socket.getAddress();
    }

    @Override
    public int getPort() {
        return socket.getPort();
    }
}
