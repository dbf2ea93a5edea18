package io.millrace.http.rest.group;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.group.TopicConsumer;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `GET /api/v1/topics/{topic}/consumers`: the groups that read a topic, or have offsets in it.
public final class TopicConsumersRoute {

    private static final Logger LOG = LoggerFactory.getLogger(TopicConsumersRoute.class);

    /// The groups are asked in turn. After this time the others are left out, and the response says so.
    private static final Duration MAX_TIME = Duration.ofSeconds(5);

    private record Found(List<TopicConsumer> consumers, boolean isComplete) {}

    private TopicConsumersRoute() {}

    /// Lists those that the user may describe.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = TopicMetadata.require(request.kafka(), request.parameter("topic"));
        var found = find(request.kafka(), topic.name());
        return RestResponse.json(200, out -> {
            out.startObject().startArray("groups");
            for (var consumer : found.consumers())
                GroupRoutes.writeSummary(consumer.group(), out.startObject())
                        .field("member_count", consumer.members())
                        .optionalField("lag", consumer.lag())
                        .optionalField("lag_seconds", consumer.lagSeconds())
                        .endObject();
            out.endArray().field("complete", found.isComplete()).endObject();
        });
    }

    private static Found find(KafkaSession kafka, String topic) throws Problem, IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + MAX_TIME.toNanos();
        var consumers = new ArrayList<TopicConsumer>();
        boolean isComplete = true;
        for (var group : GroupCatalog.possibleReaders(kafka, topic)) {
            if (System.nanoTime() - deadlineNs >= 0) return new Found(consumers, false);
            try {
                TopicConsumer.find(kafka, group, topic).ifPresent(consumers::add);
            } catch (ClientException | UnansweredException e) {
                LOG.debug("group {} is not described", group.groupId(), e);
                // who may describe the cluster gets the names of all groups
                isComplete &= e instanceof ClientException refused && refused.isMissingRight();
            }
        }
        return new Found(consumers, isComplete);
    }
}
