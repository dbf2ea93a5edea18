package io.millrace.net;

import java.nio.ByteBuffer;

/// The buffers that all TLS connections of a loop share. They are in use only during a single read or write, so a
/// connection keeps no more than a partial record. Loop thread only.
///
/// The encrypted bytes are on the heap, because the JDK's ciphers are faster there.
///
/// @param input    encrypted bytes from the socket
/// @param overflow decrypted bytes for which the reader has no space
/// @param output   encrypted bytes for the socket
record TlsBuffers(ByteBuffer input, ByteBuffer overflow, ByteBuffer output) {

    /// The space for one record, in bytes: 16 KiB of data, and what any cipher of TLS 1.2 adds.
    static final int MAX_RECORD_BYTES = 5 + (16 << 10) + (2 << 10);

    private static final int INPUT_BYTES = 256 << 10;

    /// The data that surely fits into a record, in bytes: the engine does not quite fill its records.
    static final int RECORD_DATA_BYTES = 16_000;

    private static final int CLIENT_RECORDS_PER_WRITE = 5;
    private static final int NODE_RECORDS_PER_WRITE = 17;

    static TlsBuffers allocate() {
        return new TlsBuffers(
                ByteBuffer.allocate(INPUT_BYTES),
                ByteBuffer.allocate(MAX_RECORD_BYTES),
                ByteBuffer.allocate(NODE_RECORDS_PER_WRITE * MAX_RECORD_BYTES));
    }

    /// How many records go to the socket with one system call. A connection keeps what the socket does not accept,
    /// and thousands of clients may stop reading. Nodes are few.
    static int recordsPerWrite(Traffic traffic) {
        return traffic == Traffic.CLIENTS ? CLIENT_RECORDS_PER_WRITE : NODE_RECORDS_PER_WRITE;
    }
}
