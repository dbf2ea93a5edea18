package io.millrace.faults;

import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;

/// Polls a consumer, and fetches corrupt records again.
///
/// The Java client verifies the checksum of each batch. If it is wrong, poll fails until the consumer seeks.
final class VerifiedPoll {

    private VerifiedPoll() {}

    /// Returns no records if some were corrupt. The next poll begins where they begin.
    static ConsumerRecords<byte[], byte[]> poll(KafkaConsumer<byte[], byte[]> consumer, Duration timeout) {
        try {
            return consumer.poll(timeout);
        } catch (KafkaException e) {
            if (!isCorruptBatch(e)) throw e;
            for (var partition : consumer.assignment()) consumer.seek(partition, consumer.position(partition));
            return ConsumerRecords.empty();
        }
    }

    private static boolean isCorruptBatch(KafkaException e) {
        var cause = e.getCause();
        return cause != null && String.valueOf(cause.getMessage()).contains("Record is corrupt");
    }
}
