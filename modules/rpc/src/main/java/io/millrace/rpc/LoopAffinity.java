package io.millrace.rpc;

import java.nio.ByteBuffer;
import java.util.OptionalInt;

/// Lets the event loop with the same index serve both ends of a connection between nodes.
///
/// Nodes with the same number of loops assign each partition to the same one. So all partitions that a loop of a
/// follower fetches belong to one loop of the leader. If that has the connection, no fetch passes between threads.
///
/// The client appends the index of its loop and the number of its loops to its [Handshake], as two 16-bit
/// integers. Servers that do not know them ignore them. The proofs do not cover them: any loop can serve any
/// connection.
final class LoopAffinity {

    static final int SIZE_BYTES = 2 * Short.BYTES;

    private LoopAffinity() {}

    /// Appends the client's loop to its handshake.
    ///
    /// @param loopIndex `loopCount` for the control loop, which has no partitions
    static void write(int loopIndex, int loopCount, ByteBuffer request) {
        request.putShort((short) loopIndex).putShort((short) loopCount);
    }

    /// The loop of the server for this client; empty if any will do.
    ///
    /// @param appended  the bytes after the client's handshake
    /// @param loopCount how many loops the server has
    static OptionalInt chooseLoop(ByteBuffer appended, int loopCount) {
        if (appended.remaining() < SIZE_BYTES) return OptionalInt.empty();
        int clientIndex = Short.toUnsignedInt(appended.getShort());
        int clientCount = Short.toUnsignedInt(appended.getShort());
        return clientCount == loopCount && clientIndex < loopCount ? OptionalInt.of(clientIndex) : OptionalInt.empty();
    }
}
