package io.millrace.broker;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ConnectionState;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The requests on a listener with TLS and without SASL: the client is who its certificate says. Passes all
/// requests on to the [KafkaFrameHandler].
public final class CertificateFrameHandler implements FrameHandler {

    private final FrameHandler requests;
    private final Function<String, KafkaPrincipal> principals;

    /// @param principals returns the principal for the distinguished name in a certificate, which is empty without
    ///                   one; throws an [IllegalArgumentException] if the client is not allowed
    public CertificateFrameHandler(FrameHandler requests, Function<String, KafkaPrincipal> principals) {
        this.requests = requests;
        this.principals = principals;
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        // the certificate is not known before the first request
        if (connection.attachment() == null)
            ConnectionState.of(connection).setPrincipal(principals.apply(connection.certificateName()));
        return requests.onFrame(connection, frame);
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
