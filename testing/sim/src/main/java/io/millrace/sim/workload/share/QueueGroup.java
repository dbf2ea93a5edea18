package io.millrace.sim.workload.share;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.PartitionCursor;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;

/// A share group of a queue, and what its workers have in common.
///
/// @param topic the topic or view that it consumes
/// @param jobs  all jobs of the queue, by the id of their record
record QueueGroup(
        String name, String topic, Uuid topicId, Map<Long, Job> jobs, QueueChecker checker, QueueLatencyCheck latency) {

    /// The job of a record of the queue or of its dead letters.
    Job jobOf(Record record, int partition, long offset) {
        var job = record.hasValue() ? jobs.get(PartitionCursor.recordId(record, partition)) : null;
        if (job == null)
            throw new InvariantViolation(
                    "Q3", "%s got a foreign or empty record for %d/%d".formatted(name, partition, offset));
        job.onSeen(offset);
        return job;
    }
}
