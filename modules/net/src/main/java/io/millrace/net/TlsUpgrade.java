package io.millrace.net;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The change of an open connection to TLS, after the frames that were sent before. Nothing is read until
/// then. Belongs to the connection's loop.
final class TlsUpgrade {

    private final Executor keyOperations;
    private final Runnable onEncrypted;

    /// Null until its keys are generated, and once TLS has started.
    private @Nullable SSLEngine engine;

    private boolean hasStarted;

    /// @param onEncrypted to be called when the TLS handshake is complete
    TlsUpgrade(Executor keyOperations, Runnable onEncrypted) {
        this.keyOperations = keyOperations;
        this.onEncrypted = onEncrypted;
    }

    void prepare(SSLEngine newEngine) {
        engine = newEngine;
    }

    /// Whether [#start] may be called as soon as the earlier frames are sent.
    boolean isPrepared() {
        return engine != null;
    }

    /// Whether the bytes on the socket are encrypted. The handshake may not be complete yet.
    boolean hasStarted() {
        return hasStarted;
    }

    Runnable onEncrypted() {
        return onEncrypted;
    }

    /// Starts the TLS handshake on the socket of `plain`.
    ///
    /// @param receiver has received nothing: that would be taken for a part of what arrives encrypted
    Transport start(Transport plain, FrameReceiver receiver, SelectionKey key, SelectorDriver driver, Traffic traffic)
            throws IOException {
        var prepared = engine;
        engine = null;
        if (receiver.hasPartialFrame() || receiver.hasCompleteFrames())
            throw new SSLException("the peer has sent something before the TLS handshake that it asked for");
        if (prepared == null || !(plain instanceof Transport.Plain(var socket)))
            throw new IllegalStateException("the connection is encrypted already");
        var encrypted = new TlsTransport(socket, key, prepared, driver, keyOperations, traffic);
        hasStarted = true;
        return encrypted;
    }
}
