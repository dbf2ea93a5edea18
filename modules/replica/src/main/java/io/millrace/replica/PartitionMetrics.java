package io.millrace.replica;

import io.millrace.model.record.RecordBatch;
import java.util.concurrent.atomic.LongAdder;

/// The size and the traffic of one partition. Any thread may read them.
public final class PartitionMetrics {

    private final TopicMetrics topic;

    /// Responses are counted by the event loops of their connections.
    private final LongAdder trafficBytes = new LongAdder();

    private final LongAdder requests = new LongAdder();

    /// Written by the partition's loop.
    private volatile long sizeBytes;

    PartitionMetrics(TopicMetrics topic, long sizeBytes) {
        this.topic = topic;
        this.sizeBytes = sizeBytes;
    }

    /// Counts a batch that the leader has appended.
    void countAppend(RecordBatch batch) {
        topic.countAppend(batch);
        trafficBytes.add(batch.sizeBytes());
        requests.increment();
    }

    /// Counts bytes sent to a consumer; any thread.
    public void countBytesOut(int bytes) {
        topic.countBytesOut(bytes);
        trafficBytes.add(bytes);
        requests.increment();
    }

    /// The bytes that producers have sent, and those sent to readers, since the partition was opened.
    public long trafficBytes() {
        return trafficBytes.sum();
    }

    /// The number of requests that have carried [#trafficBytes].
    public long requests() {
        return requests.sum();
    }

    void setSize(long bytes) {
        sizeBytes = bytes;
    }

    /// Bytes on disk, as of the last write.
    public long sizeBytes() {
        return sizeBytes;
    }
}
