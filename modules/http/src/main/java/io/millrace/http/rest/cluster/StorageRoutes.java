package io.millrace.http.rest.cluster;

import io.millrace.client.storage.Discard;
import io.millrace.client.storage.StorageRequests;
import io.millrace.client.storage.StorageStatus;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

/// `/api/v1/storage`: what is in the object store, and whether it is whole, as `millrace storage` shows it.
public final class StorageRoutes {

    private static final String EXAMPLE = "for example {}, or {\"topic\": \"orders\", \"deep\": true}";

    private StorageRoutes() {}

    /// `GET storage`
    public static RestResponse status(RestRequest request) throws IOException, InterruptedException {
        var status = new StorageRequests(request.kafka()).status();
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("location", status.location().orElse(null))
                    .field("read_only", status.isReadOnly())
                    .optionalField("backup_ms", status.backupMs())
                    .field("remote_bytes", status.remoteBytes())
                    .jsonField("storage_dollars_per_month", dollars(StorageStatus.storageCost(status.remoteBytes())))
                    .jsonField("request_dollars_per_month", dollars(status.requestCost()))
                    .field("silent_nodes", status.silentNodes())
                    .startArray("nodes");
            for (var node : status.nodes()) write(node, status.problem(node), out);
            out.endArray().startArray("topics");
            for (var topic : status.topics()) write(topic, out);
            out.endArray().endObject();
        });
    }

    private static String dollars(double amount) {
        return String.format(Locale.ROOT, "%.4f", amount);
    }

    private static void write(StorageAnswer.NodeStatus node, Optional<String> problem, JsonOutput out) {
        var usage = node.usage();
        out.startObject()
                .field("id", node.node())
                .field("problem", problem.orElse(null))
                .field("writes", usage.writes())
                .field("reads", usage.reads())
                .field("failures", usage.failures())
                .field("uploaded_bytes", usage.uploadedBytes())
                .field("downloaded_bytes", usage.downloadedBytes())
                .field("cache_bytes", usage.cacheBytes())
                .endObject();
    }

    private static void write(StorageStatus.TopicStorage topic, JsonOutput out) {
        out.startObject()
                .field("name", topic.name())
                .field("topic", topic.name())
                .field("tiering", topic.tiering().text())
                .field("local_bytes", topic.localBytes())
                .field("remote_bytes", topic.remoteBytes())
                .field("objects", topic.objects())
                .field("pending_messages", topic.pendingRecords())
                .field("upload_lag_ms", topic.uploadLagMs())
                .startArray("partitions");
        for (var partition : topic.partitions())
            out.startObject()
                    .field("partition", partition.partition())
                    .field("start_offset", partition.offsets().first())
                    .field("local_start_offset", partition.localStart())
                    .field("remote_end_offset", partition.remoteEnd())
                    .field("end_offset", partition.offsets().end())
                    .field("local_bytes", partition.localBytes())
                    .field("remote_bytes", partition.remoteBytes())
                    .field("objects", partition.objects())
                    .field("upload_lag_ms", partition.uploadLagMs())
                    .endObject();
        out.endArray().endObject();
    }

    /// `POST storage/discard`
    public static RestResponse discard(RestRequest request) throws Problem, IOException, InterruptedException {
        var query = RequestJson.parse(request.body().array(), "for example {\"dry_run\": true}", json -> {
            boolean isDryRun = false;
            boolean includesMissing = false;
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "dry_run" -> isDryRun = json.flag();
                    case "missing" -> includesMissing = json.flag();
                    default -> throw json.unknownField();
                }
            }
            return new StorageQuery.Discard("", isDryRun, includesMissing);
        });
        var discard = Discard.plan(request.kafka(), query.includesMissing(), _ -> {});
        var total = query.isDryRun() ? discard.planned() : discard.run(_ -> {});
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("dry_run", query.isDryRun())
                        .field("objects", total.objects())
                        .field("bytes", total.bytes())
                        .field("missing", total.missing())
                        .endObject());
    }

    /// `POST storage/verify`: one step.
    public static RestResponse verify(RestRequest request) throws Problem, IOException, InterruptedException {
        var query = RequestJson.parse(request.body().array(), EXAMPLE, json -> {
            var topic = "";
            var cursor = "";
            boolean isDeep = false;
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "topic" -> topic = json.text();
                    case "deep" -> isDeep = json.flag();
                    case "after" -> cursor = json.text();
                    default -> throw json.unknownField();
                }
            }
            return new StorageQuery.Verify(topic, isDeep, cursor);
        });
        var step = new StorageRequests(request.kafka()).verify(query);
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("objects", step.objects())
                    .field("bytes", step.bytes())
                    .startArray("findings");
            for (var finding : step.findings())
                out.startObject()
                        .field("kind", finding.kind().text())
                        .field("key", finding.key())
                        .field("size_bytes", finding.sizeBytes())
                        .field("detail", finding.detail())
                        .endObject();
            out.endArray()
                    .field("next", step.cursor().isEmpty() ? null : step.cursor())
                    .endObject();
        });
    }
}
