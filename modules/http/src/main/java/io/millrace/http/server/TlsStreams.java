package io.millrace.http.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Encrypts a connection with an [SSLEngine]. Belongs to the thread of the connection.
final class TlsStreams {

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private final SSLEngine engine;
    private final TimedInput socketIn;
    private final OutputStream socketOut;

    /// Received and not yet decrypted: ready to be read.
    private ByteBuffer received = EMPTY;

    /// Decrypted and not yet read: ready to be read.
    private ByteBuffer decrypted = EMPTY;

    private TlsStreams(SSLEngine engine, TimedInput socketIn, OutputStream socketOut) {
        this.engine = engine;
        this.socketIn = socketIn;
        this.socketOut = socketOut;
    }

    /// Shakes hands with a client.
    static SocketStreams open(TimedStreams streams, SSLEngine engine) throws IOException {
        var timed = streams.in();
        var tls = new TlsStreams(engine, timed, streams.out());
        timed.setTimeout(HANDSHAKE_TIMEOUT);
        engine.beginHandshake();
        tls.continueHandshake();
        return new SocketStreams(tls.new Input(), tls.new Output(), timed, tls);
    }

    /// The distinguished name in the client's certificate; empty without one.
    String certificateName() {
        try {
            return engine.getSession().getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException _) {
            return ""; // the JDK has no other way to say that there is no certificate
        }
    }

    void endOutput() throws IOException {
        engine.closeOutbound();
        if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) send(EMPTY);
    }

    /// Does what the engine needs before it can pass data. That can be necessary again later.
    private void continueHandshake() throws IOException {
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case FINISHED, NOT_HANDSHAKING -> {
                    return;
                }
                case NEED_TASK -> {
                    for (var task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask())
                        task.run();
                }
                case NEED_WRAP -> {
                    try {
                        send(EMPTY);
                    } catch (SSLException e) {
                        throw withAlert(e);
                    }
                }
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    if (!decrypt()) throw new EOFException("the client has closed the connection during the handshake");
                }
            }
        }
    }

    /// Decrypts the next record. False at the end of the connection.
    private boolean decrypt() throws IOException {
        while (true) {
            if (decrypted.capacity() == 0)
                decrypted = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize())
                        .flip();
            decrypted.compact();
            SSLEngineResult result;
            try {
                result = engine.unwrap(received, decrypted);
            } catch (SSLException e) {
                throw withAlert(e);
            } finally {
                decrypted.flip();
            }
            switch (result.getStatus()) {
                case OK -> {
                    return true;
                }
                case CLOSED -> {
                    return false;
                }
                case BUFFER_UNDERFLOW -> {
                    if (!receive()) return false;
                }
                case BUFFER_OVERFLOW -> {
                    var larger = ByteBuffer.allocate(
                            decrypted.remaining() + engine.getSession().getApplicationBufferSize());
                    decrypted = larger.put(decrypted).flip();
                }
            }
        }
    }

    /// Tells the client why the connection fails.
    private SSLException withAlert(SSLException failure) throws IOException {
        try {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) send(EMPTY);
        } catch (SSLException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /// Receives more of a record. False at the end of the connection.
    private boolean receive() throws IOException {
        int size = Math.max(engine.getSession().getPacketBufferSize(), received.remaining() + 1);
        var buffer = received.hasArray() && received.capacity() >= size
                ? received.compact()
                : ByteBuffer.allocate(size).put(received);
        int count = socketIn.read(buffer.array(), buffer.position(), buffer.remaining());
        received = buffer.position(buffer.position() + Math.max(0, count)).flip();
        return count >= 0;
    }

    /// Encrypts and sends all of `data`, or what the engine has to say if that is empty.
    private void send(ByteBuffer data) throws IOException {
        var record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        do {
            var result = engine.wrap(data, record.clear());
            if (result.getStatus() == SSLEngineResult.Status.CLOSED && data.hasRemaining())
                throw new EOFException("the client has closed the connection");
            socketOut.write(record.array(), 0, record.position());
        } while (data.hasRemaining());
    }

    private final class Input extends BlockInput {

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) return 0;
            while (!decrypted.hasRemaining()) {
                if (!received.hasRemaining()) awaitRecord();
                if (!decrypt()) return -1;
                continueHandshake(); // the client may have changed the keys
            }
            int count = Math.min(length, decrypted.remaining());
            decrypted.get(target, offset, count);
            return count;
        }

        /// Has no buffers while the client sends nothing.
        private void awaitRecord() throws IOException {
            received = EMPTY;
            decrypted = EMPTY;
            int first = socketIn.read();
            if (first >= 0)
                received = ByteBuffer.allocate(engine.getSession().getPacketBufferSize())
                        .put((byte) first)
                        .flip();
        }
    }

    private final class Output extends OutputStream {

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            if (length > 0) send(ByteBuffer.wrap(source, offset, length));
        }
    }
}
