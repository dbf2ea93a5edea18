package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.coordinator.delivery.InFlightRecords;
import org.apache.kafka.common.protocol.Errors;

/// The state of a share group in a partition, and what works on it. Belongs to the loop of the partition.
record LoadedSharePartition(
        InFlightRecords records,
        Lookahead lookahead,
        StoredStateWriter writer,
        StoredStateCheck check,
        DeadLetterSender deadLetters) {

    /// Whether nothing is being written, and no member has a record.
    boolean isIdle() {
        return writer.isIdle() && deadLetters.isIdle() && records.acquiredCount() == 0;
    }

    /// Whether a member may get something within these limits.
    boolean hasAvailable(DeliverySource source, DeliveryLimits limits) {
        long nowMs = source.context().nowMs();
        var ordered = lookahead.ordered();
        if (ordered != null)
            return ordered.hasAvailable(limits, nowMs)
                    || (ordered.readyCount() == 0 && source.hasRecordsFrom(lookahead.end()) && lookahead.mayContinue());
        long next = records.nextOffset(limits, nowMs);
        return next != InFlightRecords.NONE && source.hasRecordsFrom(next);
    }

    /// Ends the records that were deleted, and the known records that have expired.
    void endObsolete(DeliverySource source) {
        source.endDeleted(records);
        var ordered = lookahead.ordered();
        if (ordered != null)
            ordered.expire(source.settings().limits(), source.context().clock().wallMs());
    }

    /// Begins to finish the offsets before the first record that the group would get.
    void skipGaps(DeliverySource source) {
        endObsolete(source);
        long next = lookahead.end();
        if (next == records.startOffset() && next < source.endOffset()) {
            var _ = lookahead.advance();
        }
    }

    void close(Errors code) {
        writer.close(code);
        check.close();
        deadLetters.close();
        lookahead.close();
    }
}
