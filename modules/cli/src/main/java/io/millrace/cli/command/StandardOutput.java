package io.millrace.cli.command;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// Standard output: buffered, UTF-8, and failing when it cannot be written.
///
/// A `PrintStream` would hide a failed write, and then `consume` would commit records that were not printed.
public final class StandardOutput {

    /// Standard output cannot be written, usually because the reader has closed the pipe (`| head`).
    public static final class Closed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Closed(IOException cause) {
            super(cause);
        }
    }

    private static final int BUFFER_BYTES = 1 << 16;

    private final OutputStream stream;

    public StandardOutput(OutputStream raw) {
        stream = new BufferedOutputStream(raw, BUFFER_BYTES);
    }

    public void println(String text) {
        print(text);
        print("\n");
    }

    public void print(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    public void write(byte[] bytes) {
        try {
            stream.write(bytes);
        } catch (IOException e) {
            throw new Closed(e);
        }
    }

    /// Writes everything printed so far to the process's output.
    public void flush() {
        try {
            stream.flush();
        } catch (IOException e) {
            throw new Closed(e);
        }
    }
}
