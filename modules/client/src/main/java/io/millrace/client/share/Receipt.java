package io.millrace.client.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/// Names a message that a worker has received, so that any node can acknowledge it. No node keeps receipts.
///
/// @param offset of the message, never negative
/// @param lease  holds the lock of the message at the leader. It is random, so only the worker knows it
public record Receipt(PartitionId partition, long offset, Uuid lease) {

    private static final int UUID_BYTES = 2 * Long.BYTES;
    private static final int CONTENT_BYTES = UUID_BYTES + Integer.BYTES + Long.BYTES + UUID_BYTES;
    private static final int SIZE_BYTES = CONTENT_BYTES + Integer.BYTES;
    private static final Pattern TEXT = Pattern.compile("[A-Za-z0-9_-]{%d}".formatted(SIZE_BYTES / 3 * 4));

    public Receipt {
        if (offset < 0) throw new IllegalArgumentException("offset is negative: " + offset);
    }

    /// The text for the worker, which may stand in a URL.
    public String encode(String group) {
        var bytes = ByteBuffer.allocate(SIZE_BYTES);
        put(partition.topicId(), bytes);
        bytes.putInt(partition.index()).putLong(offset);
        put(lease, bytes);
        bytes.putInt(checksum(group, bytes.array()));
        return Base64.getUrlEncoder().encodeToString(bytes.array());
    }

    /// Empty if the text is no receipt, has been changed, or belongs to another group.
    public static Optional<Receipt> decode(String group, String text) {
        if (!TEXT.matcher(text).matches()) return Optional.empty();
        var bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
        var topicId = new Uuid(bytes.getLong(), bytes.getLong());
        int index = bytes.getInt();
        long offset = bytes.getLong();
        var lease = new Uuid(bytes.getLong(), bytes.getLong());
        boolean isValid = bytes.getInt() == checksum(group, bytes.array()) && index >= 0 && offset >= 0;
        return isValid ? Optional.of(new Receipt(new PartitionId(topicId, index), offset, lease)) : Optional.empty();
    }

    private static void put(Uuid id, ByteBuffer bytes) {
        bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    /// A leader confirms the acknowledgement of any finished record. So without the checksum, a mistake in the
    /// receipt or the group could look like a success.
    private static int checksum(String group, byte[] bytes) {
        var checksum = new CRC32C();
        checksum.update(group.getBytes(UTF_8));
        checksum.update(bytes, 0, CONTENT_BYTES);
        return (int) checksum.getValue();
    }
}
