package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Utils;

/// How the usual clients choose the partition of a key by default.
public enum Partitioner {
    /// Java, KafkaJS, franz-go, and Millrace's own producers.
    MURMUR2,
    /// librdkafka.
    CRC32,
    /// Sarama.
    FNV1A;

    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    /// @param key its position stays
    public int partitionOf(ByteBuffer key, int partitions) {
        var bytes = Utils.toArray(key);
        return switch (this) {
            case MURMUR2 -> Utils.toPositive(Utils.murmur2(bytes)) % partitions;
            case CRC32 -> {
                var crc = new java.util.zip.CRC32();
                crc.update(bytes);
                yield (int) (crc.getValue() % partitions);
            }
            case FNV1A -> {
                int hash = FNV_BASIS;
                for (byte next : bytes) hash = (hash ^ Byte.toUnsignedInt(next)) * FNV_PRIME;
                yield Math.abs(hash % partitions);
            }
        };
    }
}
