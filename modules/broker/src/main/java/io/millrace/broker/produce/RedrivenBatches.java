package io.millrace.broker.produce;

import io.millrace.config.DeadLetterSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.rights.RedriveRights;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendResult.Refused;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides who may write the batches of a redrive ([RecordBatch#isRedriven]): the producer with the transactional
/// id of a dead-letter topic. Its rights for that id and for the topic are checked as for any producer.
final class RedrivenBatches {

    private RedrivenBatches() {}

    /// Whether bytes that were not validated yet claim to be such a batch.
    static boolean isRedriven(ByteBuffer records) {
        return records.remaining() >= RecordBatch.HEADER_BYTES
                && new RecordBatch(records, records.position()).isRedriven();
    }

    /// Null if the producer may write them.
    static @Nullable Refused refusal(ClusterImage image, String transactionalId) {
        if (!image.level().includes(ClusterLevel.QUEUES))
            return new Refused(
                    Errors.UNSUPPORTED_VERSION,
                    "older nodes cannot read the batches of this redrive; run: millrace cluster upgrade");
        return image.readableTopic(deadLetterTopic(transactionalId)).isPresent()
                ? null
                : new Refused(Errors.INVALID_RECORD, "the transactional id is not that of a redrive");
    }

    /// The share groups to which the producer may address records of a topic.
    static Set<String> addressees(ClusterImage image, String transactionalId, Uuid topicId) {
        return image.topic(topicId)
                .map(topic -> RedriveRights.addressees(image, deadLetterTopic(transactionalId), topic.name()))
                .orElse(Set.of());
    }

    /// Empty for other ids.
    private static String deadLetterTopic(String transactionalId) {
        var suffix = DeadLetterSettings.REDRIVE_SUFFIX;
        return transactionalId.endsWith(suffix)
                ? transactionalId.substring(0, transactionalId.length() - suffix.length())
                : "";
    }
}
