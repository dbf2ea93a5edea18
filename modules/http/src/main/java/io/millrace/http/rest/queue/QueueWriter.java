package io.millrace.http.rest.queue;

import io.millrace.client.group.GroupDescription;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.queue.QueueSettings;
import io.millrace.http.rest.group.StallWriter;
import io.millrace.json.JsonOutput;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Writes queues as fields of an object that the caller has begun. What is unknown is null.
final class QueueWriter {

    private QueueWriter() {}

    static void writeSummary(QueueDescription queue, long nowMs, JsonOutput out) {
        var counts = queue.counts();
        writeTexts(queue.topics(), out.field("name", queue.name()).startArray("topics"));
        writeCounts(counts, nowMs, out);
        out.optionalField("delayed", Optional.ofNullable(counts.delayed()))
                .optionalField("dead", Optional.ofNullable(counts.dead()))
                .optionalField(
                        "worker_count", Optional.ofNullable(queue.workers()).map(List::size));
        StallWriter.write(queue.stalls(), out);
    }

    static void writeDescription(QueueDescription queue, long nowMs, JsonOutput out) {
        writeSummary(queue, nowMs, out);
        out.field("dead_letter_topic", queue.deadLetterTopic());
        writeSettings(queue.settings(), out);
        out.startArray("workers");
        for (var worker : Objects.requireNonNullElse(queue.workers(), List.<GroupDescription.Member>of()))
            out.startObject()
                    .field("member_id", worker.memberId())
                    .field("client_id", worker.clientId())
                    .field("client_host", worker.clientHost())
                    .endObject();
        out.endArray().startArray("partitions");
        for (var partition : queue.partitions()) {
            out.startObject().field("topic", partition.topic()).field("partition", partition.partition());
            writeCounts(partition.totals(), nowMs, out);
            out.endObject();
        }
        out.endArray();
    }

    /// Fills and ends an array.
    static void writeTexts(List<String> texts, JsonOutput array) {
        texts.forEach(array::value);
        array.endArray();
    }

    private static void writeCounts(QueueCounts counts, long nowMs, JsonOutput out) {
        out.optionalField("ready", Optional.ofNullable(counts.ready()))
                .optionalField("in_flight", Optional.ofNullable(counts.inFlight()))
                .optionalField("retrying", Optional.ofNullable(counts.retrying()))
                .optionalField("oldest_age_ms", Optional.ofNullable(counts.oldestAgeMs(nowMs)));
    }

    private static void writeSettings(QueueSettings settings, JsonOutput out) {
        out.startObject("settings")
                .optionalField("retries", Optional.ofNullable(settings.retries()))
                .optionalField("backoff_ms", Optional.ofNullable(settings.backoffMs()))
                .optionalField("max_backoff_ms", Optional.ofNullable(settings.maxBackoffMs()))
                .field("order", settings.order());
        var priority = settings.priority();
        if (priority == null) out.nullField("priority");
        else out.field("priority", priority);
        out.optionalField("lock_ms", Optional.ofNullable(settings.lockMs()))
                .optionalField("ttl_ms", Optional.ofNullable(settings.ttlMs()))
                .optionalField("delay_ms", Optional.ofNullable(settings.delayMs()))
                .optionalField("keep_dead_ms", Optional.ofNullable(settings.deadRetentionMs()))
                .endObject();
    }
}
