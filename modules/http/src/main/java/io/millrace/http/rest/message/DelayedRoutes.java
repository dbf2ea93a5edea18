package io.millrace.http.rest.message;

import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Plan;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.PurgeDelayedRecords;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import java.io.IOException;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// `/api/v1/topics/{topic}/delayed`: counts, lists and purges the delayed messages that wait.
public final class DelayedRoutes {
    public static final Set<String> PARAMETERS = Set.of("after", "max", "as_text");

    private static final int DEFAULT_MAX = 100;

    private DelayedRoutes() {}

    /// `GET topics/{topic}/delayed`
    public static RestResponse count(RestRequest request) throws IOException, InterruptedException {
        var topic = request.parameter("topic");
        var count = DelayedRecordQueries.of(request.kafka()).count(topic, Uuid.ZERO_UUID);
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("topic", topic)
                        .field("messages", count.records())
                        .optionalField("next_due", count.nextDue())
                        .endObject());
    }

    /// `GET topics/{topic}/delayed/messages`
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        boolean mayBeJson = !request.flag("as_text", false);
        var topic = request.parameter("topic");
        int max = (int) request.number("max", DEFAULT_MAX, 1, DelayedQuery.Page.MAX_RECORDS);
        var listed = DelayedRecordQueries.of(request.kafka())
                .list(topic, Uuid.ZERO_UUID, new DelayedQuery.Page(after(request), max));
        return RestResponse.json(200, out -> {
            out.startObject().field("topic", topic).startArray("messages");
            for (var delayed : listed.records()) {
                var position = delayed.position();
                out.startObject().field("due", position.dueMs()).field("partition", position.partition());
                MessageWriter.writeContent(StoredMessage.of(position.partition(), delayed.record()), mayBeJson, out);
                out.field("omitted", delayed.isOmitted()).endObject();
            }
            out.endArray()
                    .field("next", listed.next().map(DelayedPosition::toString).orElse(null))
                    .endObject();
        });
    }

    private static DelayedPosition after(RestRequest request) throws Problem {
        var text = request.option("after");
        if (text.isEmpty()) return DelayedPosition.START;
        return DelayedPosition.parse(text.get())
                .orElseThrow(() -> Problem.invalid(
                        "after=%s is not a position".formatted(text.get()),
                        "use the field next of the previous response"));
    }

    /// `DELETE topics/{topic}/delayed`
    public static RestResponse purge(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = request.parameter("topic");
        var step = new PurgeDelayedRecords(topic, Uuid.ZERO_UUID);
        if (request.flag("dry_run", false)) {
            TopicMetadata.require(request.kafka(), topic);
            return DryRun.respond(request, Plan.of(step));
        }
        var costs = DryRun.confirm(request, Plan.of(step), Consent.toChange());
        long purged = DryRun.delete(
                request, costs, acceptsNoUndo -> (acceptsNoUndo ? step : step.ifUndoable()).purge(request.kafka()));
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("topic", topic)
                        .field("deleted_messages", purged)
                        .endObject());
    }
}
