package io.millrace.sim.workload;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Removes markers and aborted records from a fetch response, as Kafka's `read_committed` consumers do.
public final class ReadCommittedFilter {

    private final Queue<AbortedTransaction> pendingAborts;
    private final Set<Long> abortingProducers = new HashSet<>();

    /// @param all the aborted transactions in the response
    public ReadCommittedFilter(@Nullable List<AbortedTransaction> all) {
        this.pendingAborts = new ArrayDeque<>(
                all == null
                        ? List.of()
                        : all.stream()
                                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                                .toList());
    }

    /// Whether the records of this batch are delivered to the application. Must be called for each batch in
    /// order.
    public boolean isVisible(RecordBatch batch) {
        while (!pendingAborts.isEmpty() && pendingAborts.peek().firstOffset() <= batch.lastOffset())
            abortingProducers.add(pendingAborts.remove().producerId());
        if (batch.isControlBatch()) {
            if (isAbort(batch)) abortingProducers.remove(batch.producerId());
            return false;
        }
        return !batch.isTransactional() || !abortingProducers.contains(batch.producerId());
    }

    private static boolean isAbort(RecordBatch control) {
        var records = control.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
    }
}
