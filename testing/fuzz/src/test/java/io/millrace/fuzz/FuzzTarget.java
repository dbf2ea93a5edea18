package io.millrace.fuzz;

import java.nio.ByteBuffer;
import java.util.List;

/// A parser, with what must hold for every input. [JazzerEntry] adds the limits of time and memory.
public interface FuzzTarget {

    /// Parses `input` and checks the result. Whatever it throws is a finding, so it catches exactly the exceptions
    /// that the parser documents.
    void check(byte[] input) throws Exception;

    /// Inputs that reach deep into the parser, for the fuzzer to begin with.
    List<byte[]> seeds() throws Exception;

    /// An input whose first byte chooses how the rest is used.
    static byte[] withMode(int mode, byte[] rest) {
        return ByteBuffer.allocate(1 + rest.length).put((byte) mode).put(rest).array();
    }
}
