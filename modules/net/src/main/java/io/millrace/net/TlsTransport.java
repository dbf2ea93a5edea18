package io.millrace.net;

import io.millrace.model.system.ClientSocket;
import io.millrace.model.system.SetupQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLKeyException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLProtocolException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts the bytes of a connection with TLS.
///
/// Reads and writes go through the buffers of the loop ([TlsBuffers]). The connection keeps only what is left
/// over: a partial record, decrypted bytes that did not fit into the reader's buffer, and the part of a write that
/// the socket did not accept. An idle connection keeps none of these.
///
/// The handshake is part of reading: [#read] returns 0 until it is complete. Its key operations run on other
/// threads ([SetupQueue]), and meanwhile the connection is not read. A second handshake on a connection
/// (renegotiation, which only TLS 1.2 has) is refused.
final class TlsTransport implements Transport {

    private static final Logger LOG = LoggerFactory.getLogger(TlsTransport.class);
    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    /// A write encrypts about this much. The rest waits for the next iteration, so that others get their turn.
    private static final int MAX_WRITE_BYTES = 1 << 20;

    private static final int KEYING_MATERIAL_BYTES = 32;

    private final SocketChannel socket;
    private final SelectionKey key;
    private final SSLEngine engine;
    private final SelectorDriver driver;
    private final Executor keyOperations;
    private final ChunkPool pool;
    private final TlsBuffers buffers;
    private final int recordsPerWrite;

    /// Encrypted bytes that are not decrypted yet.
    private ByteBuffer received = NO_BYTES;
    /// Decrypted bytes that the reader had no space for.
    private ByteBuffer decrypted = NO_BYTES;
    /// Encrypted bytes that the socket has not accepted.
    private ByteBuffer unsent = NO_BYTES;

    /// Whether the peer has begun with a TLS record. Others must not get one: a Kafka client without TLS takes it
    /// for the size of a huge response, and allocates that.
    private boolean hasTlsPeer;

    private boolean isEstablished;
    /// Whether the engine has to encrypt something of its own, or to run tasks, before it decrypts more.
    private boolean isStepPending;
    /// Whether the next read can continue with `received`, or with a step of the handshake.
    private boolean canContinue;
    /// Whether other threads use the engine. It is locked then, so the loop must not call it.
    private boolean isTaskRunning;

    private boolean hasRunTasks;

    private boolean isClosedByPeer;

    /// @param key           the key of the socket, whose attachment is the connection
    /// @param engine        not used before
    /// @param keyOperations runs the key operations of the handshake
    TlsTransport(
            SocketChannel socket,
            SelectionKey key,
            SSLEngine engine,
            SelectorDriver driver,
            Executor keyOperations,
            Traffic traffic)
            throws SSLException {
        this.socket = socket;
        this.key = key;
        this.engine = engine;
        this.driver = driver;
        this.pool = driver.pool(traffic);
        this.keyOperations = keyOperations;
        buffers = driver.tlsBuffers();
        recordsPerWrite = TlsBuffers.recordsPerWrite(traffic);
        engine.beginHandshake();
        boolean isClient = engine.getUseClientMode();
        hasTlsPeer = isClient;
        isStepPending = isClient; // the client begins
        canContinue = isClient;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return read(target, NO_BYTES);
    }

    @Override
    public int read(ByteBuffer[] target) throws IOException {
        return read(target[0], target[1]);
    }

    private int read(ByteBuffer first, ByteBuffer second) throws IOException {
        if (decrypted.hasRemaining()) return takeDecrypted(first) + takeDecrypted(second);
        if (isClosedByPeer) return -1;
        var input = buffers.input().clear().put(received.duplicate());
        if (!canContinue) {
            // what is read now fits into the targets when it is decrypted, but for one record
            int free = Math.max(first.remaining() + second.remaining(), TlsBuffers.MAX_RECORD_BYTES);
            int read = socket.read(input.limit(Math.min(input.capacity(), input.position() + free)));
            if (read <= 0) return read;
            if (!hasTlsPeer) checkFirstByte(input.get(0));
        }
        try {
            return decrypt(input.flip(), first, second);
        } catch (SSLException e) {
            throw isEstablished ? e : new SSLException("the TLS handshake failed: " + reasonOf(e), e);
        }
    }

    /// For a record that cannot be decrypted, only the cause says what is wrong.
    private static String reasonOf(SSLException failure) {
        return failure instanceof SSLProtocolException && failure.getCause() != null
                ? "%s (%s)".formatted(failure.getMessage(), failure.getCause())
                : String.valueOf(failure.getMessage());
    }

    /// Decrypts complete records, and performs the handshake. Returns the number of bytes for the reader, -1 at
    /// the end of the stream.
    private int decrypt(ByteBuffer input, ByteBuffer first, ByteBuffer second) throws IOException {
        var overflow = buffers.overflow().clear();
        var targets = new ByteBuffer[] {first, second, overflow};
        int bytes = 0;
        canContinue = true;
        while (canContinue && (first.hasRemaining() || second.hasRemaining())) {
            if (isStepPending && !performSteps()) break;
            var result = engine.unwrap(input, targets);
            bytes += result.bytesProduced();
            updateState(result);
        }
        received = keep(received, input);
        bytes -= overflow.position();
        decrypted = keep(decrypted, overflow.flip());
        return bytes == 0 && isClosedByPeer ? -1 : bytes;
    }

    private void updateState(SSLEngineResult result) throws SSLException {
        switch (result.getStatus()) {
            case OK -> {
                var status = result.getHandshakeStatus();
                isStepPending = status == HandshakeStatus.NEED_TASK || status == HandshakeStatus.NEED_WRAP;
                if (isEstablished) refuseRenegotiation(status);
                else if (isComplete(status)) establish();
                canContinue = isStepPending || result.bytesConsumed() > 0;
            }
            case BUFFER_UNDERFLOW -> canContinue = false;
            case BUFFER_OVERFLOW -> throw new SSLException("a record is larger than TLS allows");
            case CLOSED -> isClosedByPeer = true;
        }
        if (isClosedByPeer) canContinue = false;
    }

    private void establish() throws SSLException {
        boolean asksForCertificate = engine.getNeedClientAuth() || engine.getWantClientAuth();
        if (asksForCertificate && hasOutlivedCertificate(engine.getSession()))
            throw new SSLException("the client resumes a session whose certificate has expired");
        isEstablished = true;
    }

    /// The JDK checks a certificate when a session is created, and not when the session is resumed.
    private boolean hasOutlivedCertificate(SSLSession session) {
        try {
            var certificate = (X509Certificate) session.getPeerCertificates()[0];
            long expiryMs = certificate.getNotAfter().toInstant().toEpochMilli();
            return session.getCreationTime() <= expiryMs && expiryMs < driver.wallMs();
        } catch (SSLPeerUnverifiedException _) {
            return false; // the JDK has no other way to say that there is no certificate
        }
    }

    private void refuseRenegotiation(HandshakeStatus status) throws SSLException {
        if (!isComplete(status) && !engine.getSession().getProtocol().equals("TLSv1.3"))
            throw new SSLException("the client asked for a TLS renegotiation, which is not allowed");
    }

    private static boolean isComplete(HandshakeStatus status) {
        return status == HandshakeStatus.FINISHED || status == HandshakeStatus.NOT_HANDSHAKING;
    }

    /// Performs the steps of the handshake that need no input. Returns false if the rest has to wait, for a task
    /// on another thread or for the socket.
    private boolean performSteps() throws IOException {
        var status = engine.getHandshakeStatus();
        while (status == HandshakeStatus.NEED_WRAP) {
            if (!flush()) return false;
            var output = buffers.output().clear();
            while (status == HandshakeStatus.NEED_WRAP && output.remaining() >= TlsBuffers.MAX_RECORD_BYTES)
                status = encrypt(NO_BYTES, output).getHandshakeStatus();
            writeToSocket(output.flip());
        }
        if (status == HandshakeStatus.NEED_TASK) {
            startTasks();
            return false;
        }
        isStepPending = false;
        if (!isEstablished && isComplete(status)) establish();
        return true;
    }

    private void startTasks() {
        isTaskRunning = true;
        boolean isFirstStep = !hasRunTasks && !engine.getUseClientMode();
        hasRunTasks = true;
        keyOperations.execute(
                isFirstStep
                        ? new SetupQueue.FirstStep(
                                this::runTasks, () -> ClientSocket.hasEnded(socket), () -> callLoop(this::onDropped))
                        : this::runTasks);
    }

    private void runTasks() {
        if (!key.isValid()) return; // closed while the task was queued
        for (var task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) task.run();
        callLoop(this::onTasksDone);
    }

    private void callLoop(Runnable callback) {
        try {
            driver.loop().execute(callback);
        } catch (RejectedExecutionException e) {
            LOG.debug("a TLS handshake was not finished before its loop had ended", e);
        }
    }

    /// The next read reports the end of the stream.
    private void onDropped() {
        isClosedByPeer = true;
        onTasksDone();
    }

    private void onTasksDone() {
        isTaskRunning = false;
        driver.resumeReading(key);
    }

    private void checkFirstByte(byte first) throws IOException {
        var otherProtocol = ForeignProtocol.withTls(Byte.toUnsignedInt(first));
        if (otherProtocol != null) {
            socket.write(otherProtocol.answerBytes());
            throw new SSLException(otherProtocol.details());
        }
        hasTlsPeer = true;
    }

    private int takeDecrypted(ByteBuffer target) {
        int count = Math.min(target.remaining(), decrypted.remaining());
        target.put(target.position(), decrypted, decrypted.position(), count);
        target.position(target.position() + count);
        decrypted.position(decrypted.position() + count);
        if (!decrypted.hasRemaining()) decrypted = keep(decrypted, NO_BYTES);
        return count;
    }

    /// Copies the remaining bytes out of a shared buffer, in place of `previous`.
    private ByteBuffer keep(ByteBuffer previous, ByteBuffer rest) {
        pool.chargeHeapBytes(rest.remaining() - previous.capacity());
        if (!rest.hasRemaining()) return NO_BYTES;
        return ByteBuffer.allocate(rest.remaining()).put(rest).flip();
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int first = source.position();
        while (source.hasRemaining() && source.position() - first < MAX_WRITE_BYTES && flush()) {
            var output = buffers.output().clear().limit(recordsPerWrite * TlsBuffers.MAX_RECORD_BYTES);
            while (source.hasRemaining() && output.remaining() >= TlsBuffers.MAX_RECORD_BYTES) encrypt(source, output);
            writeToSocket(output.flip());
        }
        return source.position() - first;
    }

    @Override
    public int maxGatheredBytes() {
        return recordsPerWrite * TlsBuffers.RECORD_DATA_BYTES;
    }

    private SSLEngineResult encrypt(ByteBuffer source, ByteBuffer output) throws SSLException {
        var result = engine.wrap(source, output);
        if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesProduced() == 0)
            throw new SSLException("nothing can be sent any more: " + result);
        return result;
    }

    private void writeToSocket(ByteBuffer output) throws IOException {
        socket.write(output);
        if (output.hasRemaining())
            unsent = ByteBuffer.allocate(output.remaining()).put(output).flip();
    }

    @Override
    public boolean flush() throws IOException {
        if (!unsent.hasRemaining()) return true;
        socket.write(unsent);
        if (unsent.hasRemaining()) return false;
        unsent = NO_BYTES;
        return true;
    }

    @Override
    public boolean hasUnsentBytes() {
        return unsent.hasRemaining();
    }

    @Override
    public boolean hasReadableBytes() {
        return canContinue || isClosedByPeer || decrypted.hasRemaining();
    }

    @Override
    public boolean isReadPaused() {
        return isTaskRunning || (isStepPending && unsent.hasRemaining());
    }

    @Override
    public int heldBytes() {
        return received.remaining() + decrypted.remaining();
    }

    @Override
    public boolean isEstablished() {
        return isEstablished;
    }

    @Override
    public String certificateName() {
        return nameIn(X509Certificate::getSubjectX500Principal);
    }

    @Override
    public String certificateIssuer() {
        return nameIn(X509Certificate::getIssuerX500Principal);
    }

    private String nameIn(Function<X509Certificate, X500Principal> field) {
        try {
            return field.apply((X509Certificate) engine.getSession().getPeerCertificates()[0])
                    .getName();
        } catch (SSLPeerUnverifiedException _) {
            return ""; // the JDK has no other way to say that there is no certificate
        }
    }

    /// See [Connection#keyingMaterial]. Only for an established connection with TLS 1.3.
    byte[] keyingMaterial() {
        try {
            return ((ExtendedSSLSession) engine.getSession())
                    .exportKeyingMaterialData("EXPORTER-Channel-Binding", new byte[0], KEYING_MATERIAL_BYTES);
        } catch (SSLKeyException e) {
            throw new IllegalStateException("the connection is not encrypted yet", e);
        }
    }

    /// Tells the peer why the connection ends, if the socket accepts that at once, and closes the socket.
    @Override
    public void close() throws IOException {
        received = keep(received, NO_BYTES);
        decrypted = keep(decrypted, NO_BYTES);
        try (socket) {
            if (hasTlsPeer && !isTaskRunning && flush()) sendAlert();
        }
    }

    private void sendAlert() throws IOException {
        engine.closeOutbound();
        var output = buffers.output().clear();
        int produced = 1;
        while (produced > 0 && !engine.isOutboundDone())
            produced = engine.wrap(NO_BYTES, output).bytesProduced();
        socket.write(output.flip());
    }
}
