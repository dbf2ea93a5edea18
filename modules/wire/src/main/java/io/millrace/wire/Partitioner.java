package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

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

    /// The value of the topic setting `partitioner`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Empty for `any`, and for a setting that is missing.
    public static Optional<Partitioner> named(@Nullable String label) {
        for (var partitioner : values())
            if (partitioner.name().equalsIgnoreCase(label)) return Optional.of(partitioner);
        return Optional.empty();
    }

    /// @param key its position stays
    public int partitionOf(ByteBuffer key, int partitions) {
        return (int) (hash(Utils.toArray(key)) % partitions);
    }

    /// The partition of a key is this number modulo the number of partitions.
    public long hash(byte[] bytes) {
        return switch (this) {
            case MURMUR2 -> Utils.toPositive(Utils.murmur2(bytes));
            case CRC32 -> {
                var crc = new java.util.zip.CRC32();
                crc.update(bytes);
                yield crc.getValue();
            }
            case FNV1A -> {
                int hash = FNV_BASIS;
                for (byte next : bytes) hash = (hash ^ Byte.toUnsignedInt(next)) * FNV_PRIME;
                yield Math.abs((long) hash);
            }
        };
    }
}
