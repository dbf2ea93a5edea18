package io.millrace.http.rest.cluster;

import io.millrace.client.FieldNames;
import io.millrace.client.storage.StorageRequests;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import io.millrace.json.JsonFields;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.ThreadLocalRandom;

/// The routes below `/api/v1/storage` that list backups, take them, and restore topics from them.
public final class BackupRoutes {

    /// The largest number that JavaScript keeps exactly.
    private static final long MAX_JOB = (1L << 53) - 1;

    private static final String RESTORE_EXAMPLE = "for example {\"topic\": \"orders\", \"as\": \"orders-old\"}";

    private BackupRoutes() {}

    /// `GET storage/backups`
    public static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        var backups = new StorageRequests(request.kafka()).backups();
        return RestResponse.json(200, out -> {
            out.startObject().field("owner", backups.owner()).startArray("backups");
            for (var point : backups.points())
                out.startObject()
                        .field("time_ms", point.wallMs())
                        .field("cluster_id", point.clusterId())
                        .endObject();
            out.endArray().endObject();
        });
    }

    /// `POST storage/flush`: starts a flush, or asks how far it is.
    public static RestResponse flush(RestRequest request) throws Problem, IOException, InterruptedException {
        var job = RequestJson.parse(request.body().array(), "for example {}", json -> {
            long id = newJob();
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                if (!field.equals("job")) throw json.unknownField();
                id = json.number(MAX_JOB);
            }
            return new StorageQuery.Flush(id);
        });
        var flushed = new StorageRequests(request.kafka()).poll(job, StorageAnswer.Flushed.class);
        return RestResponse.ofTree(200, StorageRoutes.DOCUMENTS.flushed(flushed, startJob(job.id(), flushed)));
    }

    /// `POST storage/restore`: starts the restore of a topic, or asks how far it is.
    public static RestResponse restore(RestRequest request) throws Problem, IOException, InterruptedException {
        var job = RequestJson.parse(request.body().array(), RESTORE_EXAMPLE, BackupRoutes::readRestore);
        var restored = new StorageRequests(request.kafka()).poll(job, StorageAnswer.RestoredTopic.class);
        var partitions = new ArrayList<Object>();
        for (var offsets : restored.partitions())
            partitions.add(Json.object(
                    "partition", partitions.size(), "start_offset", offsets.first(), "end_offset", offsets.end()));
        var document = startJob(job.id(), restored)
                .put("backup_ms", restored.backupWallMs() == 0 ? null : restored.backupWallMs())
                .put("copied_bytes", restored.copiedBytes())
                .put("total_bytes", restored.totalBytes())
                .put("partitions", partitions)
                .put("warnings", restored.warnings());
        return RestResponse.ofTree(200, document.values());
    }

    private static StorageQuery.RestoreTopic readRestore(JsonFields<Problem> json) throws Problem {
        long id = newJob();
        var topic = "";
        var newName = "";
        Long atMs = null;
        boolean isUnadopted = false;
        boolean merges = false;
        Long deletedSinceMs = null;
        for (var field = json.nextField(); field != null; field = json.nextField()) {
            switch (field) {
                case "job" -> id = json.number(MAX_JOB);
                case "topic" -> topic = json.text();
                case "as" -> newName = json.text();
                case "at" -> atMs = RequestTime.parse("at", json.scalar());
                case "merge" -> merges = json.flag();
                case "deleted_since" -> deletedSinceMs = RequestTime.parse("deleted_since", json.scalar());
                case "unadopted" -> isUnadopted = json.flag();
                default -> throw json.unknownField();
            }
        }
        if (topic.isEmpty()) throw json.invalid("topic is missing");
        return new StorageQuery.RestoreTopic(
                id, topic, newName.isEmpty() ? topic : newName, atMs, isUnadopted, merges, deletedSinceMs);
    }

    private static long newJob() {
        return ThreadLocalRandom.current().nextLong(MAX_JOB);
    }

    private static FieldNames.Fields startJob(long id, StorageAnswer.Progress progress) {
        return FieldNames.SNAKE_CASE.object().put("job", id).put("done", progress.isDone());
    }
}
