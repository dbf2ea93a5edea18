package io.millrace.broker;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ConnectionState;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The requests on a listener with TLS and without SASL: the client is who its certificate says. Passes all
/// requests on to the [KafkaFrameHandler].
public final class CertificateFrameHandler implements FrameHandler {

    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final FrameHandler requests;
    private final Predicate<String> isReplaced;
    private final Function<String, KafkaPrincipal> principals;

    /// @param principals returns the principal for the distinguished name in a certificate, which is empty without
    ///                   one; throws an [IllegalArgumentException] if the client is not allowed
    /// @param isReplaced whether the connections of the clients of an issuer have to end
    public CertificateFrameHandler(
            FrameHandler requests, Function<String, KafkaPrincipal> principals, Predicate<String> isReplaced) {
        this.isReplaced = isReplaced;
        this.requests = requests;
        this.principals = principals;
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        // the certificate is not known before the first request
        if (connection.attachment() == null) {
            ConnectionState.of(connection).setPrincipal(principals.apply(connection.certificateName()));
            if (!connection.certificateIssuer().isEmpty())
                ConnectionState.of(connection).addCleanup(new IssuerCheck(connection)::stop);
        }
        return requests.onFrame(connection, frame);
    }

    /// Closes a connection when the issuer of its certificate is replaced, even if the client sends nothing.
    private final class IssuerCheck {

        private final Connection connection;
        private Loop.Timer timer;

        IssuerCheck(Connection connection) {
            this.connection = connection;
            this.timer = connection.loop().schedule(CHECK_INTERVAL_NS, this::run);
        }

        private void run() {
            if (isReplaced.test(connection.certificateIssuer()))
                connection.close("the authority that has issued its certificate was replaced");
            else timer = connection.loop().schedule(CHECK_INTERVAL_NS, this::run);
        }

        void stop() {
            timer.cancel();
        }
    }

    @Override
    public int pipelineOf(ByteBuffer frameStart) {
        return requests.pipelineOf(frameStart);
    }

    @Override
    public void onClosed(Connection connection) {
        requests.onClosed(connection);
    }
}
