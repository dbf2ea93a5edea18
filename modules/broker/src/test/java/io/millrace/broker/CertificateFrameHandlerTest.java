package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ConnectionState;
import io.millrace.request.ImmediateLoop;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class CertificateFrameHandlerTest {

    /// Records who the requests are from.
    private static final class Recorder implements FrameHandler {
        final List<String> principals = new ArrayList<>();

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            principals.add(ConnectionState.of(connection).principal().toString());
            return Promise.completed(OutboundFrame.NONE);
        }

        @Override
        public void onClosed(Connection connection) {}
    }

    @Test
    void everyRequestIsFromTheUserInTheCertificate() {
        var requests = new Recorder();
        var names = new ArrayList<String>();
        var handler = new CertificateFrameHandler(
                requests,
                name -> {
                    names.add(name);
                    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ada");
                },
                _ -> false);
        var connection = new TestConnection(new ImmediateLoop());
        for (int i = 0; i < 2; i++) handler.onFrame(connection, new TestFrame(ByteBuffer.allocate(8)));
        assertEquals(List.of("User:ada", "User:ada"), requests.principals);
        assertEquals(1, names.size());
    }
}
