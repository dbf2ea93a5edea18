package io.millrace.cli.records;

import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A consumer cannot continue since the record at its position is corrupt.
final class DamagedRecordException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient TopicPartition partition;
    private final long offset;
    private final KafkaException thrown;

    /// @param offset the offset of the corrupt record
    DamagedRecordException(TopicPartition partition, long offset, KafkaException thrown) {
        super(thrown);
        this.partition = partition;
        this.offset = offset;
        this.thrown = thrown;
    }

    TopicPartition partition() {
        return partition;
    }

    long offset() {
        return offset;
    }

    KafkaException thrown() {
        return thrown;
    }

    boolean isSameRecord(@Nullable DamagedRecordException other) {
        return other != null && partition.equals(other.partition) && offset == other.offset;
    }

    /// Whether the broker refused to serve the record, since no replica has it.
    boolean isRefusedByBroker() {
        return UnreadableOffsets.isRefusedByBroker(thrown);
    }

    /// The range of corrupt records.
    ///
    /// @param readable the first readable offset after it; empty if unknown
    UnreadableOffsets unreadableOffsets(OptionalLong readable) {
        return new UnreadableOffsets(
                partition, offset, readable.orElse(offset + 1), UnreadableOffsets.isRefusedByBroker(thrown));
    }
}
