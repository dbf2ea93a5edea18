package io.millrace.net;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/// Processes the requests that arrive on the connections of a [Listener].
public interface FrameHandler {

    /// For [#pipelineOf]: the request overlaps with no other request of its connection.
    int NO_PIPELINE = -1;

    /// A connection was accepted. Called on its loop, before the first [#onFrame].
    default void onOpened(Connection connection) {}

    /// The index of the loop that should serve a connection without TLS; empty if any will do. If it is another
    /// one than the connection has, the handler sees it closed before its first frame, and one with the same id
    /// opened there, in any order. A connection stays where it is if more than its first frame has arrived.
    /// Exceptions count like those of [#onFrame].
    ///
    /// @param firstFrame without its 4-byte size; valid during the call
    /// @param loopCount  how many loops serve connections
    default OptionalInt chooseLoop(ByteBuffer firstFrame, int loopCount) {
        return OptionalInt.empty();
    }

    /// Which requests of a connection overlap. Consecutive requests with the same number start without waiting for
    /// each other. Any other request waits until all earlier responses are complete. By default all requests
    /// overlap.
    ///
    /// @param frameStart the frame without its 4-byte size, or only its beginning; must be left unchanged
    /// @return [#NO_PIPELINE] also if there are too few bytes to tell
    default int pipelineOf(ByteBuffer frameStart) {
        return 0;
    }

    /// A complete frame was received, here without its 4-byte size. Called on the connection's loop.
    ///
    /// The bytes stay valid and in place until `frame.release()`, which the handler calls exactly once, on any
    /// thread. The returned promise must be completed on the connection's loop. Responses are sent in the order of
    /// the requests, in whatever order their promises complete.
    ///
    /// An exception closes this connection only, and is counted and logged: an `IllegalArgumentException` as a bad
    /// request, any other as a failure with its stack trace. The frame is then released, if it was not yet.
    Promise<OutboundFrame> onFrame(Connection connection, Frame frame);

    /// The connection is closed. Called on its loop after the last [#onFrame], once for each accepted connection.
    /// Promises that are still pending may complete or not: their responses are released, not sent.
    void onClosed(Connection connection);
}
