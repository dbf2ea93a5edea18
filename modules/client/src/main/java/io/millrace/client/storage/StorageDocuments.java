package io.millrace.client.storage;

import io.millrace.client.FieldNames;
import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageFinding;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/// The JSON about the object store, for the command line and the REST API.
public record StorageDocuments(FieldNames names) {

    /// @param topics those of the status that are wanted
    public Object status(StorageStatus status, List<StorageStatus.TopicStorage> topics) {
        var nodes = status.nodes().stream().map(node -> node(node, status)).toList();
        return names.object()
                .put("location", status.location().orElse(null))
                .put("read_only", status.isReadOnly())
                .put("backup_ms", status.backupMs().orElse(null))
                .put("remote_bytes", status.remoteBytes())
                .put("storage_dollars_per_month", dollars(StorageStatus.storageCost(status.remoteBytes())))
                .put("request_dollars_per_month", dollars(status.requestCost()))
                .put("nodes", nodes)
                .put("silent_nodes", status.silentNodes())
                .put("topics", topics.stream().map(this::topic).toList())
                .values();
    }

    public Object discarded(StorageAnswer.Discarded total, boolean isDryRun) {
        return names.object()
                .put("dry_run", isDryRun)
                .put("objects", total.objects())
                .put("bytes", total.bytes())
                .put("missing", total.missing())
                .values();
    }

    public List<?> findings(List<StorageFinding> findings) {
        return findings.stream()
                .map(finding -> names.object()
                        .put("kind", finding.kind().text())
                        .put("key", finding.key())
                        .put("size_bytes", finding.sizeBytes())
                        .put("detail", finding.detail())
                        .values())
                .toList();
    }

    /// Adds the state of a flush to a document.
    public Object flushed(StorageAnswer.Flushed flushed, FieldNames.Fields document) {
        return document.put("uploaded_" + records(), flushed.uploadedRecords())
                .put("pending_" + records(), flushed.pendingRecords())
                .put("backup_ms", flushed.backupWallMs() == 0 ? null : flushed.backupWallMs())
                .put("not_tiered", flushed.notTiered())
                .put("problems", flushed.problems())
                .values();
    }

    private Object node(StorageAnswer.NodeStatus node, StorageStatus status) {
        var usage = node.usage();
        return names.object()
                .put("id", node.node())
                .put("problem", status.problem(node).orElse(null))
                .put("writes", usage.writes())
                .put("reads", usage.reads())
                .put("failures", usage.failures())
                .put("uploaded_bytes", usage.uploadedBytes())
                .put("downloaded_bytes", usage.downloadedBytes())
                .put("cache_bytes", usage.cacheBytes())
                .values();
    }

    private Object topic(StorageStatus.TopicStorage topic) {
        var partitions = topic.partitions().stream().map(this::partition).toList();
        var document = names.object().put("name", topic.name());
        if (names == FieldNames.SNAKE_CASE) document.put("topic", topic.name());
        return document.put("tiering", topic.tiering().text())
                .put("local_bytes", topic.localBytes())
                .put("remote_bytes", topic.remoteBytes())
                .put("objects", topic.objects())
                .put("pending_" + records(), topic.pendingRecords())
                .put("upload_lag_ms", topic.uploadLagMs())
                .put("partitions", partitions)
                .values();
    }

    private Object partition(PartitionStorage partition) {
        return names.object()
                .put("partition", partition.partition())
                .put("start_offset", partition.offsets().first())
                .put("local_start_offset", partition.localStart())
                .put("remote_end_offset", partition.remoteEnd())
                .put("end_offset", partition.offsets().end())
                .put("local_bytes", partition.localBytes())
                .put("remote_bytes", partition.remoteBytes())
                .put("objects", partition.objects())
                .put("upload_lag_ms", partition.uploadLagMs())
                .values();
    }

    /// The REST API calls records messages.
    private String records() {
        return names == FieldNames.SNAKE_CASE ? "messages" : "records";
    }

    /// The REST API rounds amounts.
    private Object dollars(double amount) {
        return names == FieldNames.SNAKE_CASE ? BigDecimal.valueOf(amount).setScale(4, RoundingMode.HALF_UP) : amount;
    }
}
