package io.millrace.cli.rabbitmq;

import io.millrace.model.Digests;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/// What a comparison keeps of one record.
///
/// @param identity   the same for records that stand for the same message: the id, or else the content's hash
/// @param content    a hash of the body and of the headers that are compared
/// @param isExpected whether it is in the first of the two topics
/// @param isJudged   false if it is outside the compared time, and counts only as the counterpart of another
///                   record
record Sighting(String identity, long content, boolean isExpected, boolean isJudged, int partition, long offset) {

    private static final String ID = "id ";
    private static final int HASH_BYTES = 16;

    /// Longer ids, and those with other characters, are replaced by their hash.
    private static final Pattern PRINTABLE = Pattern.compile("\\p{Graph}{1,64}");

    /// What makes records the same.
    ///
    /// @param idHeader null to ignore ids
    /// @param headers  are compared besides the body. A missing header equals an empty header
    record Rules(@Nullable String idHeader, List<String> headers) {

        Sighting see(ConsumerRecord<byte[], byte[]> record, boolean isExpected, boolean isJudged) {
            var parts = new ArrayList<byte[]>();
            parts.add(Objects.requireNonNullElse(record.value(), new byte[0]));
            for (var name : headers) parts.add(header(record, name));
            byte[] content = hash(parts);
            byte[] id = idHeader == null ? new byte[0] : header(record, idHeader);
            var label = id.length == 0 ? "hash " + hex(content) : ID + printable(id);
            long contentHash = ByteBuffer.wrap(content).getLong();
            return new Sighting(label, contentHash, isExpected, isJudged, record.partition(), record.offset());
        }
    }

    boolean hasId() {
        return identity.startsWith(ID);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(identity);
        out.writeLong(content);
        out.writeBoolean(isExpected);
        out.writeBoolean(isJudged);
        out.writeInt(partition);
        out.writeLong(offset);
    }

    static Sighting read(DataInputStream in) throws IOException {
        return new Sighting(
                in.readUTF(), in.readLong(), in.readBoolean(), in.readBoolean(), in.readInt(), in.readLong());
    }

    private static byte[] header(ConsumerRecord<byte[], byte[]> record, String name) {
        var header = record.headers().lastHeader(name);
        return header == null || header.value() == null ? new byte[0] : header.value();
    }

    private static String printable(byte[] id) {
        var text = new String(id, StandardCharsets.ISO_8859_1);
        return PRINTABLE.matcher(text).matches() ? text : "with hash " + hex(hash(List.of(id)));
    }

    private static String hex(byte[] hash) {
        return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    }

    private static byte[] hash(List<byte[]> parts) {
        var digest = Digests.sha256();
        for (byte[] part : parts) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).flip());
            digest.update(part);
        }
        return digest.digest();
    }
}
