package io.millrace.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/// The text of a stream in another encoding, as UTF-8. Belongs to one thread.
final class Utf8Input extends InputStream {

    private final Charset encoding;
    private final Reader reader;
    private final char[] characters = new char[8 << 10];
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    Utf8Input(InputStream in, Charset encoding) {
        this.encoding = encoding;
        this.reader = new InputStreamReader(in, encoding.newDecoder());
    }

    @Override
    public int read() throws IOException {
        return fill() ? bytes.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (!fill()) return -1;
        int count = Math.min(length, bytes.remaining());
        bytes.get(target, offset, count);
        return count;
    }

    /// False at the end. The decoder never parts the two halves of a surrogate pair.
    private boolean fill() throws IOException {
        if (bytes.hasRemaining()) return true;
        try {
            int count = reader.read(characters);
            if (count > 0) bytes = UTF_8.encode(CharBuffer.wrap(characters, 0, count));
            return count > 0;
        } catch (CharacterCodingException e) {
            throw new IOException("the input begins as %s, but does not go on like that".formatted(encoding), e);
        }
    }
}
