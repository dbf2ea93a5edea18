package io.millrace.sim.host;

import java.nio.ByteBuffer;
import java.util.List;

/// An entry of the simulated metadata log: either data or a voter set.
///
/// @param bytes  the proposed data; empty in an entry that sets the voters
/// @param voters the voter set from this entry on; empty in an entry with data
record RaftEntry(ByteBuffer bytes, List<Integer> voters) {

    static RaftEntry data(byte[] bytes) {
        return new RaftEntry(ByteBuffer.wrap(bytes), List.of());
    }

    /// An entry that sets the voters. It has an index, but readers do not get it.
    static RaftEntry voterSet(List<Integer> voters) {
        return new RaftEntry(ByteBuffer.allocate(0), List.copyOf(voters));
    }

    boolean isData() {
        return voters.isEmpty();
    }
}
