package io.millrace.cli.command;

import io.millrace.model.NameText;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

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

    /// `S_IFMT`, `S_IFIFO` and `S_IFSOCK` in the mode of a file.
    private static final int FILE_TYPE_BITS = 0xf000;

    private static final int FIFO = 0x1000;
    private static final int SOCKET = 0xc000;

    private final OutputStream stream;
    private final boolean isPipe;

    public StandardOutput(OutputStream raw) {
        this(raw, false);
    }

    private StandardOutput(OutputStream raw, boolean isPipe) {
        stream = new BufferedOutputStream(raw, BUFFER_BYTES);
        this.isPipe = isPipe;
    }

    /// The standard output of this process.
    static StandardOutput ofProcess() {
        return new StandardOutput(new FileOutputStream(FileDescriptor.out), isPipe(Path.of("/dev/stdout")));
    }

    /// Whether another program reads the output. It may end without using all that was written.
    public boolean isPipe() {
        return isPipe;
    }

    private static boolean isPipe(Path file) {
        try {
            int type = (Integer) Files.getAttribute(file, "unix:mode") & FILE_TYPE_BITS;
            return type == FIFO || type == SOCKET; // ksh and Node.js connect programs with sockets
        } catch (IOException | UnsupportedOperationException _) {
            return false; // the system does not tell
        }
    }

    /// Prints exactly one line, as [NameText#printable] writes it, so that it can have any name.
    public void println(String line) {
        print(NameText.printable(line));
        print("\n");
    }

    /// Prints data unchanged, such as a record.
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
