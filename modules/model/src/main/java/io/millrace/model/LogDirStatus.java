package io.millrace.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Whether a node can write to its log directory.
///
/// @param reason why not, as a clause that names the directory; empty if it can. If it can write, but one of its
///               disks is full, this says which one
public record LogDirStatus(State state, String reason) {

    public static final LogDirStatus WRITABLE = new LogDirStatus(State.WRITABLE, "");

    /// What the cluster has to know about a log directory.
    public enum State {
        WRITABLE(0),

        /// Only the reserve is free: the records of producers are refused, everything else continues.
        FULL(1),

        /// Writes have not returned for seconds. They may still succeed.
        STALLED(2),

        /// A write or a sync has failed. Nothing is written until the node starts again.
        FAILED(3);

        /// Nodes exchange this number.
        private final byte code;

        State(int code) {
            this.code = (byte) code;
        }
    }

    public boolean isWritable() {
        return state == State.WRITABLE;
    }

    /// The status as bytes, for other nodes and the command line.
    public byte[] encode() {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + text.length).put(state.code).put(text).array();
    }

    /// Decodes all of `bytes`, from position to limit; at least one byte. A state that only a later release knows
    /// is read as [State#STALLED]: the directory cannot be written to for now.
    public static LogDirStatus decode(ByteBuffer bytes) {
        byte code = bytes.get();
        var state = Arrays.stream(State.values())
                .filter(known -> known.code == code)
                .findFirst()
                .orElse(State.STALLED);
        return new LogDirStatus(state, StandardCharsets.UTF_8.decode(bytes).toString());
    }
}
