package io.millrace.http.rest.queue;

import io.millrace.client.FieldNames;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.plan.Consent;
import io.millrace.client.queue.GroupListing;
import io.millrace.client.queue.QueueChanges;
import io.millrace.client.queue.QueueCreation;
import io.millrace.client.queue.QueueDeletion;
import io.millrace.client.queue.QueueDocuments;
import io.millrace.client.queue.QueuePause;
import io.millrace.client.queue.QueuePurging;
import io.millrace.client.queue.QueueQueries;
import io.millrace.http.rest.deadletter.RedriveRoute;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.ListPage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.RouteTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// `/api/v1/queues`: lists, creates, changes, pauses, purges and deletes queues, and sends their dead letters
/// back.
public final class QueueRoutes {

    private QueueRoutes() {}

    /// `GET queues`: all share groups, with their messages by state.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var groups = GroupListing.read(request.kafka());
        var page = ListPage.of(request, groups.shareGroups(), name -> name);
        var queues = new QueueQueries(request.kafka()).summarize(page.items());
        var tree = documents().listing(new QueueQueries.Listing(queues, groups.silentNodes()));
        if (page.hasMore()) tree.put("more", true);
        return RestResponse.ofTree(200, tree);
    }

    private static QueueDocuments documents() {
        return new QueueDocuments(FieldNames.SNAKE_CASE, System.currentTimeMillis());
    }

    /// `POST queues`: 201 for a new queue, 200 if it existed with these settings.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var wanted = QueueBodies.parseNew(request.body().array());
        var plan = QueueCreation.plan(request.kafka(), wanted);
        if (request.flag("dry_run", false)) return DryRun.respond(request, plan);
        DryRun.requireConsent(request, CostSurvey.of(request.kafka(), plan), Consent.none());
        var result = QueueCreation.create(request.kafka(), wanted);
        return described(request, wanted.name(), result.isNew() ? 201 : 200, result.warnings())
                .with("Location", RouteTable.PATH + "queues/" + wanted.name());
    }

    /// `GET queues/{queue}`
    public static RestResponse describe(RestRequest request) throws IOException, InterruptedException {
        return described(request, request.parameter("queue"), 200, List.of());
    }

    /// `PATCH queues/{queue}`
    public static RestResponse change(RestRequest request) throws Problem, IOException, InterruptedException {
        var change = QueueBodies.parseChange(request.body().array());
        var plan = QueueChanges.plan(request.kafka(), request.parameter("queue"), change);
        return DryRun.run(request, plan, QueueRoutes::describe);
    }

    private static RestResponse described(RestRequest request, String name, int status, List<String> warnings)
            throws IOException, InterruptedException {
        var tree = documents().description(new QueueQueries(request.kafka()).describe(name));
        if (!warnings.isEmpty()) tree.put("warnings", warnings);
        return RestResponse.ofTree(status, tree);
    }

    /// `DELETE queues/{queue}`
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("queue");
        boolean isPreview = request.flag("dry_run", false);
        var deletion = QueueDeletion.prepare(request.kafka(), name);

        var fields = FieldNames.SNAKE_CASE.object().put("name", name).put("dry_run", isPreview);
        fields.put("deleted_topics", deletion.deletedTopics()).put("kept_topics", deletion.keptTopics());
        if (!isPreview)
            return DryRun.runConfirmed(request, deletion.plan(), _ -> RestResponse.ofTree(200, fields.values()));
        var plan = deletion.plan().preview(request.kafka());
        fields.values().putAll(DryRun.toJson(plan, CostSurvey.of(request.kafka(), plan)));
        return RestResponse.ofTree(200, fields.values());
    }

    /// `POST queues/{queue}/pause` and `POST queues/{queue}/resume`
    public static RestResponse pause(RestRequest request, boolean isPaused)
            throws Problem, IOException, InterruptedException {
        var name = request.parameter("queue");
        QueueBodies.requireNoFields(request.body().array());
        var plan = QueuePause.plan(request.kafka(), name, isPaused);
        return DryRun.run(
                request, plan, _ -> RestResponse.ofTree(200, documents().pause(name, isPaused)));
    }

    /// `POST queues/{queue}/purge`
    public static RestResponse purge(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("queue");
        QueueBodies.requireNoFields(request.body().array());
        var purge = QueuePurging.prepare(request.kafka(), name);
        return DryRun.run(request, purge.plan(), _ -> RestResponse.ofTree(200, purge.toJson(FieldNames.SNAKE_CASE)));
    }

    /// `POST queues/{queue}/redrive`: a redrive of the queue's dead letters, by default to the queue alone.
    public static RestResponse redrive(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("queue");
        var body = QueueBodies.toRedrive(request.body().array(), name);
        var topic = new QueueQueries(request.kafka()).deadLetterTopic(name);
        var parameters = Map.of("topic", topic);
        var content = ByteBuffer.wrap(body);
        return RedriveRoute.handle(new RestRequest(
                request.kafka(),
                parameters,
                Map.of(),
                request.headers(),
                content,
                request.watchClient(),
                request.sessionEnd(),
                request.memory()));
    }
}
