package io.millrace.quorum.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Sends Raft messages to other voters. Thread-safe; blocks.
public interface RaftTransport {

    /// @param node    the receiver
    /// @param message from position to limit
    /// @return the response, owned by the caller
    /// @throws IOException when there is no response; the message may have arrived all the same
    ByteBuffer send(int node, ByteBuffer message) throws IOException;

    /// The ids of the other known nodes, voters or not.
    List<Integer> peers();

    /// For a voter that stays the only one.
    RaftTransport NO_PEERS = new RaftTransport() {
        @Override
        public ByteBuffer send(int node, ByteBuffer message) throws IOException {
            throw new IOException("this node is the only voter: there is no node " + node);
        }

        @Override
        public List<Integer> peers() {
            return List.of();
        }
    };
}
