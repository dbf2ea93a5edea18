package io.millrace.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.UserText;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the lines of standard input as they arrive, as bytes. Belongs to one thread.
///
/// Lines may be binary, so only the beginning of the input decides whether it is a text file of another system.
/// Then it is treated like [UserText]: UTF-16 becomes UTF-8, a byte-order mark is dropped, and lines end with CR LF
/// or CR. Otherwise lines end with LF, and no byte is changed.
public final class InputLines {

    private static final int BUFFER_BYTES = 1 << 16;
    private static final byte[] MARK = UserText.MARK.getBytes(UTF_8);

    /// Enough to recognise an encoding: a mark and a character of UTF-32.
    private static final int MIN_HEAD_BYTES = 8;

    private enum LineEnd {
        /// The first line will show whether it is [#LF] or [#CR_LF].
        UNKNOWN,
        LF,
        CR_LF,
        /// Each of CR, LF and CR LF.
        ANY
    }

    private final BufferedInputStream in;
    private LineEnd lineEnd;
    private boolean isAfterCr;
    private long count;

    /// Returns whether it wants to see the next line too.
    private Predicate<byte[]> listener = _ -> false;

    private InputLines(BufferedInputStream in, LineEnd lineEnd) {
        this.in = in;
        this.lineEnd = lineEnd;
    }

    /// Waits for the first bytes, to see how the input is written.
    public static InputLines open(InputStream input) throws IOException {
        var in = new BufferedInputStream(input, BUFFER_BYTES);
        var head = peek(in);
        var wide = UserText.wideEncoding(head);
        if (wide.isPresent()) {
            in = new BufferedInputStream(new Utf8Input(in, wide.get()), BUFFER_BYTES);
            head = peek(in);
        }
        if (Arrays.equals(head, 0, Math.min(head.length, MARK.length), MARK, 0, MARK.length))
            in.skipNBytes(MARK.length);
        int firstCr = indexOf(head, '\r');
        boolean hasOnlyCr = indexOf(head, '\n') < 0 && firstCr >= 0 && firstCr < head.length - 1 && isText(head);
        return new InputLines(in, hasOnlyCr ? LineEnd.ANY : LineEnd.UNKNOWN);
    }

    /// Lines that end with LF, and whose bytes are never changed.
    public static InputLines raw(InputStream input) {
        return new InputLines(new BufferedInputStream(input, BUFFER_BYTES), LineEnd.LF);
    }

    /// Shows each line to the listener when it is read, until the listener returns false.
    public InputLines watchWhile(Predicate<byte[]> listener) {
        this.listener = listener;
        return this;
    }

    /// The next line without its end; null at the end of the input.
    ///
    /// @throws CommandException if it has more than `maxBytes`
    public byte @Nullable [] next(int maxBytes) throws CommandException, IOException {
        var line = new ByteArrayOutputStream(128);
        int next = in.read();
        if (isAfterCr && next == '\n') next = in.read();
        if (next < 0) return null;
        count++;
        for (; next >= 0 && next != '\n' && !(next == '\r' && lineEnd == LineEnd.ANY); next = in.read()) {
            if (line.size() >= maxBytes)
                throw CommandException.usage("line " + count + " is longer than " + ByteSizeFormat.format(maxBytes));
            line.write(next);
        }
        isAfterCr = next == '\r';
        var bytes = line.toByteArray();
        if (!listener.test(bytes)) listener = _ -> false;
        return withoutCr(bytes);
    }

    /// The number of the last line, from 1.
    public long number() {
        return count;
    }

    private byte[] withoutCr(byte[] line) {
        boolean hasCr = line.length > 0 && line[line.length - 1] == '\r';
        if (lineEnd == LineEnd.UNKNOWN) lineEnd = hasCr && isText(line) ? LineEnd.CR_LF : LineEnd.LF;
        return hasCr && lineEnd == LineEnd.CR_LF ? Arrays.copyOf(line, line.length - 1) : line;
    }

    /// The bytes that have arrived, which stay in the stream. It does not wait for more than a line.
    private static byte[] peek(BufferedInputStream in) throws IOException {
        in.mark(BUFFER_BYTES + 1);
        var buffer = new byte[BUFFER_BYTES];
        var head = new byte[0];
        while (head.length < MIN_HEAD_BYTES && indexOf(head, '\n') < 0) {
            int read = in.read(buffer, head.length, buffer.length - head.length);
            if (read < 0) break;
            head = Arrays.copyOf(buffer, head.length + read);
        }
        in.reset();
        return head;
    }

    private static boolean isText(byte[] bytes) {
        return IntStream.range(0, bytes.length).noneMatch(i -> UserText.isBinary(bytes[i] & 0xff));
    }

    private static int indexOf(byte[] bytes, char wanted) {
        for (int i = 0; i < bytes.length; i++) if (bytes[i] == wanted) return i;
        return -1;
    }
}
