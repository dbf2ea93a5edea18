package io.millrace.replica.append;

import io.millrace.model.OffsetRange;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The outcome of appending one batch to a partition. Refusals are results, not exceptions.
public sealed interface AppendResult {

    /// The batch was written, and is as durable as `acks` requires.
    ///
    /// @param logAppendTimeMs the append time if the topic uses `LogAppendTime`, else -1
    /// @param logStartOffset  the partition's log start offset
    /// @param originalTimeMs  the largest timestamp of the original if the batch was appended before, and its
    ///                        producer is one of [io.millrace.model.record.OneTimeProducers]; else -1
    record Appended(OffsetRange offsets, long logAppendTimeMs, long logStartOffset, long originalTimeMs)
            implements AppendResult {

        public Appended(OffsetRange offsets, long logAppendTimeMs, long logStartOffset) {
            this(offsets, logAppendTimeMs, logStartOffset, -1);
        }
    }

    /// The batch is not acknowledged; `code` tells the client whether to retry.
    ///
    /// @param recordErrors the records that caused it, if it was some of them; the others may be sent again
    /// @param isAppended   whether the batch is in the log all the same, and may be or become committed
    record Refused(Errors code, String reason, List<RecordError> recordErrors, boolean isAppended)
            implements AppendResult {

        public Refused(Errors code, String reason, List<RecordError> recordErrors) {
            this(code, reason, recordErrors, false);
        }

        public Refused(Errors code, String reason) {
            this(code, reason, List.of());
        }

        /// The same for a batch that is already in the log.
        public Refused afterAppend() {
            return new Refused(code, reason, recordErrors, true);
        }
    }

    /// Why a record cannot be appended (KIP-467).
    ///
    /// @param index the record's position in its batch, from 0
    record RecordError(int index, String reason) {}
}
