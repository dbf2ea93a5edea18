package io.millrace.http.rest.cluster;

import io.millrace.client.FieldNames;
import io.millrace.client.plan.Consent;
import io.millrace.client.storage.Discard;
import io.millrace.client.storage.StorageDocuments;
import io.millrace.client.storage.StorageRequests;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.model.storage.StorageQuery;
import java.io.IOException;

/// `/api/v1/storage`: what is in the object store, and whether it is whole, as `millrace storage` shows it.
public final class StorageRoutes {

    private static final String EXAMPLE = "for example {}, or {\"topic\": \"orders\", \"deep\": true}";

    static final StorageDocuments DOCUMENTS = new StorageDocuments(FieldNames.SNAKE_CASE);

    private StorageRoutes() {}

    /// `GET storage`
    public static RestResponse status(RestRequest request) throws IOException, InterruptedException {
        var status = new StorageRequests(request.kafka()).status();
        return RestResponse.ofTree(200, DOCUMENTS.status(status, status.topics()));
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
        if (!query.isDryRun()) DryRun.requireConsent(request, discard.costs(), Consent.none());
        var total = query.isDryRun() ? discard.planned() : discard.run(_ -> {});
        return RestResponse.ofTree(200, DOCUMENTS.discarded(total, query.isDryRun()));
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
        var document = FieldNames.SNAKE_CASE
                .object()
                .put("objects", step.objects())
                .put("bytes", step.bytes())
                .put("findings", DOCUMENTS.findings(step.findings()))
                .text("next", step.cursor());
        return RestResponse.ofTree(200, document.values());
    }
}
