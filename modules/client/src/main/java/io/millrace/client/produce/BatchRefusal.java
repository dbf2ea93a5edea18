package io.millrace.client.produce;

import io.millrace.client.Failure;
import io.millrace.client.NodeMessages;
import io.millrace.client.Subject;
import io.millrace.model.record.RecordBatch;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/// Tells which messages are the reason why a leader has refused a whole batch.
final class BatchRefusal {

    private final MessageBatch batch;
    private final Failure ofBatch;

    /// By position in the batch; empty if the reason concerns all messages.
    private final NavigableMap<Integer, Failure> ofMessages = new TreeMap<>();

    BatchRefusal(String topic, MessageBatch batch, PartitionProduceResponse result) {
        this.batch = batch;
        var code = Errors.forCode(result.errorCode());
        var subject = Subject.partition(topic, batch.partition().index());
        ofBatch = Failure.Refused.of(code, Optional.ofNullable(result.errorMessage()), subject);
        if (batch.messages().size() == 1) return;
        for (var error : result.recordErrors())
            ofMessages.put(
                    error.batchIndex(),
                    Failure.Refused.of(code, Optional.ofNullable(error.batchIndexErrorMessage()), subject));
        if (code == Errors.MESSAGE_TOO_LARGE)
            NodeMessages.maxBatchBytes(String.valueOf(result.errorMessage())).ifPresent(this::blameLargerThan);
    }

    private void blameLargerThan(long maxBytes) {
        int position = 0;
        for (var record : batch.records().records()) {
            if (RecordBatch.HEADER_BYTES + record.sizeInBytes() > maxBytes) ofMessages.put(position, ofBatch);
            position++;
        }
    }

    /// Why the message at this position of the batch is not written.
    Failure failureOf(int position) {
        if (ofMessages.isEmpty()) return ofBatch;
        return ofMessages.getOrDefault(
                position, new Failure.OtherMessageRefused(batch.indexes().get(ofMessages.firstKey())));
    }
}
