package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.layout.UnreadableRecordException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// Compresses an encoded [LogEntry] or [ImageSnapshot]. Only nodes that support [ClusterLevel#LARGE_CLUSTERS] read
/// the result: a byte in the place of the version, then the original in the zlib format.
final class Deflated {

    private static final byte MARKER = (byte) 0x80;

    private Deflated() {}

    static boolean isAllowedIn(ClusterImage image) {
        return image.level().includes(ClusterLevel.LARGE_CLUSTERS);
    }

    static byte[] of(byte[] original) {
        var out = new ByteArrayOutputStream();
        out.write(MARKER);
        try (var deflater = new Deflater(Deflater.BEST_SPEED);
                var stream = new DeflaterOutputStream(out, deflater)) {
            stream.write(original);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /// `bytes` themselves if they are not compressed.
    ///
    /// @throws UnreadableRecordException when they are damaged
    static byte[] original(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != MARKER) return bytes;
        try (var in = new InflaterInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UnreadableRecordException("compressed metadata is damaged: " + e.getMessage(), e);
        }
    }
}
