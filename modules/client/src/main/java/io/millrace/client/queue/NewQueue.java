package io.millrace.client.queue;

import org.jspecify.annotations.Nullable;

/// A queue that is to be created.
///
/// @param topic      an existing topic or view to read; null for a new topic with the name of the queue
/// @param partitions of the new topic; null for the cluster's default
/// @param replicas   likewise
/// @param keepsFinishedJobs whether the new topic is to leave them to its retention, even without other readers
public record NewQueue(
        String name,
        @Nullable String topic,
        @Nullable Integer partitions,
        @Nullable Integer replicas,
        QueueSettings settings,
        boolean keepsFinishedJobs) {

    /// A queue that deletes its finished jobs, unless others may need them.
    public NewQueue(
            String name,
            @Nullable String topic,
            @Nullable Integer partitions,
            @Nullable Integer replicas,
            QueueSettings settings) {
        this(name, topic, partitions, replicas, settings, false);
    }

    /// The topic that the queue reads.
    public String topicName() {
        return topic == null ? name : topic;
    }
}
