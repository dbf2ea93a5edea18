package io.millrace.checker;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/// Identifies a test record by the number of its producer, from 1, and its sequence number. Record values
/// start with this id, the partition, and a checksum of all other bytes.
public final class RecordId {

    /// The id of a value that no test producer can have written.
    public static final long FOREIGN = -1;

    private static final int SEQUENCE_BITS = 40;
    private static final int PARTITION_POSITION = 8;
    private static final int CHECKSUM_POSITION = 12;
    private static final int HEADER_BYTES = 16;

    private RecordId() {}

    public static long of(int producer, long sequence) {
        return (long) producer << SEQUENCE_BITS | sequence;
    }

    public static int producer(long id) {
        return (int) (id >>> SEQUENCE_BITS);
    }

    public static int sequence(long id) {
        return (int) (id & (1L << SEQUENCE_BITS) - 1);
    }

    /// Generates a record value of at least 16 bytes.
    public static byte[] newValue(long id, int partition, int fillerBytes, RandomGenerator random) {
        var value = new byte[HEADER_BYTES + fillerBytes];
        random.nextBytes(value);
        var header = ByteBuffer.wrap(value).putLong(0, id).putInt(PARTITION_POSITION, partition);
        header.putInt(CHECKSUM_POSITION, checksum(value));
        return value;
    }

    /// The id in a value that was read from `partition`, or [#FOREIGN].
    public static long parse(byte[] value, int partition) {
        if (value.length < HEADER_BYTES) return FOREIGN;
        var header = ByteBuffer.wrap(value);
        boolean isValid =
                header.getInt(CHECKSUM_POSITION) == checksum(value) && header.getInt(PARTITION_POSITION) == partition;
        return isValid ? header.getLong(0) : FOREIGN;
    }

    public static String describe(long id) {
        return id == FOREIGN ? "a foreign record" : "record " + producer(id) + "/" + sequence(id);
    }

    private static int checksum(byte[] value) {
        var crc = new CRC32C();
        crc.update(value, 0, CHECKSUM_POSITION);
        crc.update(value, HEADER_BYTES, value.length - HEADER_BYTES);
        return (int) crc.getValue();
    }
}
