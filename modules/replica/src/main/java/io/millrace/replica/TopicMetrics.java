package io.millrace.replica;

import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.RecordBatch;
import java.util.function.LongSupplier;

/// The metrics of one topic on this node.
final class TopicMetrics {

    private static final String MESSAGES_IN = "millrace_topic_messages_in_total";
    private static final String BYTES_IN = "millrace_topic_bytes_in_total";
    private static final String BYTES_OUT = "millrace_topic_bytes_out_total";
    private static final String LOG_SIZE = "millrace_log_size_bytes";

    private final Metrics metrics;
    private final String topic;
    private final Metrics.Counter messagesIn;
    private final Metrics.Counter bytesIn;
    private final Metrics.Counter bytesOut;

    TopicMetrics(Metrics metrics, String topic) {
        this.metrics = metrics;
        this.topic = topic;
        this.messagesIn = metrics.counter(
                MESSAGES_IN, "Records appended as the leader, without transaction markers.", "topic", topic);
        this.bytesIn = metrics.counter(BYTES_IN, "Bytes of batches appended.", "topic", topic);
        this.bytesOut = metrics.counter(BYTES_OUT, "Bytes of batches handed out to readers.", "topic", topic);
    }

    void countAppend(RecordBatch batch) {
        bytesIn.add(batch.sizeBytes());
        if (!batch.isControl()) messagesIn.add(batch.recordCount());
    }

    void countBytesOut(int bytes) {
        bytesOut.add(bytes);
    }

    void registerSize(int partition, LongSupplier sizeBytes) {
        metrics.gauge(
                LOG_SIZE,
                "Bytes of the partition on this node's disk.",
                sizeBytes,
                "topic",
                topic,
                "partition",
                Integer.toString(partition));
    }

    void removeSize(int partition) {
        metrics.remove(LOG_SIZE, "topic", topic, "partition", Integer.toString(partition));
    }

    void removeTopic() {
        metrics.remove(MESSAGES_IN, "topic", topic);
        metrics.remove(BYTES_IN, "topic", topic);
        metrics.remove(BYTES_OUT, "topic", topic);
    }
}
