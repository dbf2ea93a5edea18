package io.millrace.cli.queue;

import io.millrace.cli.query.StallOutput;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.queue.QueuePartition;
import io.millrace.client.queue.QueueSettings;
import io.millrace.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A queue as a tree for `--json`. What is unknown is null.
final class QueueJson {

    private QueueJson() {}

    static Map<String, @Nullable Object> summary(QueueDescription queue, long nowMs) {
        var counts = queue.counts();
        var tree = Json.object("name", queue.name(), "topics", queue.topics());
        putCounts(counts, nowMs, tree);
        tree.put("delayed", counts.delayed());
        tree.put("dead", counts.dead());
        tree.put("workerCount", queue.workers() == null ? null : queue.workers().size());
        tree.put("stalls", StallOutput.toJson(queue.stalls()));
        return tree;
    }

    static Map<String, @Nullable Object> description(QueueDescription queue, long nowMs) {
        var tree = summary(queue, nowMs);
        tree.put("deadLetterTopic", queue.deadLetterTopic());
        tree.put("settings", settings(queue.settings()));
        tree.put(
                "workers",
                queue.workers() == null
                        ? null
                        : queue.workers().stream().map(QueueJson::worker).toList());
        tree.put(
                "partitions",
                queue.partitions().stream().map(each -> partition(each, nowMs)).toList());
        return tree;
    }

    private static Object settings(QueueSettings settings) {
        return Json.object(
                "retries", settings.retries(),
                "backoffMs", settings.backoffMs(),
                "maxBackoffMs", settings.maxBackoffMs(),
                "order", settings.order(),
                "priority", settings.priority(),
                "lockMs", settings.lockMs(),
                "ttlMs", settings.ttlMs(),
                "delayMs", settings.delayMs(),
                "keepDeadMs", settings.deadRetentionMs());
    }

    private static Object worker(GroupDescription.Member worker) {
        return Json.object("member", worker.memberId(), "client", worker.clientId(), "host", worker.clientHost());
    }

    private static Object partition(QueuePartition partition, long nowMs) {
        var tree = Json.object("topic", partition.topic(), "partition", partition.partition());
        putCounts(partition.totals(), nowMs, tree);
        return tree;
    }

    private static void putCounts(QueueCounts counts, long nowMs, Map<String, @Nullable Object> tree) {
        tree.put("ready", counts.ready());
        tree.put("inFlight", counts.inFlight());
        tree.put("retrying", counts.retrying());
        tree.put("oldestAgeMs", counts.oldestAgeMs(nowMs));
    }
}
