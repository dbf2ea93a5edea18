package io.millrace.http.rest.topic;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.KafkaSession;
import io.millrace.client.alter.TopicChange;
import io.millrace.client.config.Setting;
import io.millrace.client.config.TypedSettings;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.DeleteRecords;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.client.topic.EraseTopics;
import io.millrace.client.topic.PurgeDelayedRecords;
import io.millrace.client.topic.TopicDeletion;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.RouteTable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// Creates, changes, empties and deletes topics, below `/api/v1/topics`.
public final class TopicChangeRoutes {

    private TopicChangeRoutes() {}

    /// `POST topics`.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = TopicBodies.parseNew(request.body().array());
        var plan = CreateTopics.plan(topic);
        return DryRun.run(
                request,
                plan,
                _ -> changed(request.kafka(), topic.name(), plan.warnings(), 201)
                        .with("Location", RouteTable.PATH + "topics/" + topic.name()));
    }

    /// `PATCH topics/{topic}`.
    public static RestResponse change(RestRequest request) throws Problem, IOException, InterruptedException {
        var change = TopicBodies.parseChange(
                request.parameter("topic"), request.body().array());
        var topic = change.topic().withPlainNumbers();
        var plan = TopicChange.plan(request.kafka(), topic, change.keepsOrder())
                .then(TypedSettings.warnings(
                        ConfigResource.Type.TOPIC, topic.name(), change.topic().config()));
        return DryRun.run(request, plan, _ -> changed(request.kafka(), topic.name(), plan.warnings(), 200));
    }

    /// `DELETE topics/{topic}`.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var deletion = request.flag("erase_only", false) ? erasure(request) : deletion(request);
        if (request.flag("dry_run", false)) return DryRun.respond(request, deletion.plan());
        var costs = DryRun.confirm(request, deletion.plan(), Consent.toChange());
        var result = DryRun.delete(request, costs, acceptsNoUndo -> deletion.run(request.kafka(), acceptsNoUndo));
        var response = RestResponse.ofTree(200, result.toJson(FieldNames.SNAKE_CASE));
        return costs.hasLoss() ? response.with(costs) : response;
    }

    private static TopicDeletion erasure(RestRequest request) throws Problem, IOException, InterruptedException {
        if (request.flag("erase", false) || request.query().containsKey("topic_id"))
            throw Problem.invalid(
                    "erase_only deletes no topic, so it does not go with erase or topic_id", "leave one of them out");
        return TopicDeletion.ofDeleted(request.kafka(), List.of(request.parameter("topic")), false);
    }

    private static TopicDeletion deletion(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var name = request.parameter("topic");
        boolean erases = request.flag("erase", false);
        boolean isOnlyInStore = erases
                && TopicMetadata.find(kafka, name, false).errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()
                && EraseTopics.wasDeleted(kafka, name);
        if (request.flag("dry_run", false) && !isOnlyInStore) TopicMetadata.require(kafka, name);
        var step = DeleteTopics.find(kafka, isOnlyInStore ? List.of() : List.of(name));
        var wantedId = request.query().get("topic_id");
        if (wantedId != null && !String.valueOf(step.ids().get(name)).equals(wantedId))
            throw new ClientException(new Failure.Conflict(
                    "topic %s does not have the id %s; nothing was deleted".formatted(name, wantedId),
                    "it may have been created again: look at it before you delete it"));
        return TopicDeletion.of(kafka, step, erases ? List.of(name) : List.of());
    }

    /// `DELETE topics/{topic}/messages`: the plan of `topic delete-records --before latest`.
    public static RestResponse empty(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var topic = TopicMetadata.require(kafka, request.parameter("topic"));
        var name = topic.name();
        DeleteRecords.requireDeletable(kafka, name);
        var plan = Plan.of(DeleteRecords.all(kafka, topic));
        // last, so that a topic that refuses the deletion keeps its delayed records
        if (request.flag("delayed", false)) plan = plan.then(Plan.of(new PurgeDelayedRecords(name, topic.topicId())));
        var steps = plan.descriptions();
        return DryRun.runConfirmed(request, plan, _ -> RestResponse.ofTree(200, Map.of("steps", steps)));
    }

    /// The response after a change. The client may be allowed to change the topic, but not to see it.
    private static RestResponse changed(KafkaSession kafka, String name, List<String> warnings, int status)
            throws IOException, InterruptedException {
        var topic = Optional.of(TopicMetadata.find(kafka, name, false))
                .filter(found -> found.errorCode() == Errors.NONE.code());
        var settings = Setting.ofTopic(kafka, name);
        return RestResponse.json(status, out -> {
            TopicRoutes.writeChanged(name, topic, settings, out.startObject());
            out.startArray("warnings");
            warnings.forEach(out::value);
            out.endArray().endObject();
        });
    }
}
