package io.millrace.http.server;

import java.io.IOException;
import java.io.InputStream;

/// An input stream that is read in blocks. A single byte is a block, too.
abstract class BlockInput extends InputStream {

    @Override
    public final int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public abstract int read(byte[] target, int offset, int length) throws IOException;
}
