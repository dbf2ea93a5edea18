package io.millrace.http.rest.topic;

import io.millrace.client.KafkaSession;
import io.millrace.client.config.Setting;
import io.millrace.client.config.TypedSettings;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.DeleteRecords;
import io.millrace.client.topic.PurgeDelayedRecords;
import io.millrace.client.topic.TopicChange;
import io.millrace.client.topic.TopicDeletion;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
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
        var name = request.parameter("topic");
        if (request.flag("dry_run", false)) TopicMetadata.require(request.kafka(), name);
        var deletion = TopicDeletion.of(List.of(name), ViewDefinition.all(request.kafka()));
        return DryRun.runConfirmed(request, deletion.plan(), _ -> RestResponse.ofTree(200, deletion.toJson()));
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
