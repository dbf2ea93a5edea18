package io.millrace.client.queue;

import io.millrace.client.FieldNames;
import io.millrace.client.group.GroupDescription;
import io.millrace.model.IgnoredHeader;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Queues as trees for JSON. What is unknown is null.
///
/// @param nowMs the time for the age of the oldest records
public record QueueDocuments(FieldNames names, long nowMs) {

    public Map<String, @Nullable Object> listing(QueueQueries.Listing listing) {
        var queues =
                listing.queues().stream().map(queue -> summary(queue).values()).toList();
        return names.object()
                .put("queues", queues)
                .put("silent_nodes", listing.silentNodes())
                .values();
    }

    public Map<String, @Nullable Object> description(QueueDescription queue) {
        var workers = queue.workers();
        var ignored = QueuePartition.ignoredHeaders(queue.partitions()).stream()
                .map(this::header)
                .toList();
        var partitions = queue.partitions().stream().map(this::partition).toList();
        var fields = summary(queue)
                .put("dead_letter_topic", queue.deadLetterTopic())
                .put("ignored_headers", ignored)
                .put("settings", settings(queue.settings()))
                .put(
                        "workers",
                        workers == null
                                ? null
                                : workers.stream().map(this::worker).toList())
                .put("partitions", partitions);
        if (!queue.warnings().isEmpty()) fields.put("warnings", queue.warnings());
        return fields.values();
    }

    /// The result of a [QueuePause].
    public Map<String, @Nullable Object> pause(String queue, boolean isPaused) {
        return names.object().put("name", queue).put("paused", isPaused).values();
    }

    private FieldNames.Fields summary(QueueDescription queue) {
        return putCounts(names.object().put("name", queue.name()).put("topics", queue.topics()), queue.counts())
                .put("paused", queue.isPaused())
                .put("delayed", queue.counts().delayed())
                .put("dead", queue.counts().dead())
                .put(
                        "worker_count",
                        queue.workers() == null ? null : queue.workers().size())
                .put(
                        "stalls",
                        queue.stalls().stream()
                                .map(stall -> stall.toJson(names))
                                .toList());
    }

    private Object header(IgnoredHeader header) {
        return names.object()
                .put("reason", header.label())
                .put("cause", "records have " + header.cause())
                .put("advice", header.advice())
                .values();
    }

    private Object settings(QueueSettings settings) {
        return names.object()
                .put("retries", settings.retries())
                .put("backoff_ms", settings.backoffMs())
                .put("max_backoff_ms", settings.maxBackoffMs())
                .put("order", settings.order())
                .put("priority", settings.priority())
                .put("lock_ms", settings.lockMs())
                .put("ttl_ms", settings.ttlMs())
                .put("delay_ms", settings.delayMs())
                .put("keep_dead_ms", settings.deadRetentionMs())
                .values();
    }

    /// The command line has shorter names.
    private Object worker(GroupDescription.Member worker) {
        boolean isRest = names == FieldNames.SNAKE_CASE;
        return names.object()
                .put(isRest ? "member_id" : "member", worker.memberId())
                .put(isRest ? "client_id" : "client", worker.clientId())
                .put(isRest ? "client_host" : "host", worker.clientHost())
                .values();
    }

    private Object partition(QueuePartition partition) {
        var fields = names.object().put("topic", partition.topic()).put("partition", partition.partition());
        return putCounts(fields, partition.totals()).values();
    }

    private FieldNames.Fields putCounts(FieldNames.Fields fields, QueueCounts counts) {
        return fields.put("ready", counts.ready())
                .put("in_flight", counts.inFlight())
                .put("retrying", counts.retrying())
                .put("deleted_unread", counts.deletedUnread())
                .put("oldest_age_ms", counts.oldestAgeMs(nowMs));
    }
}
