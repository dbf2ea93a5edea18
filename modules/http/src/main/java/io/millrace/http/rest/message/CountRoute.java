package io.millrace.http.rest.message;

import io.millrace.client.ClientException;
import io.millrace.client.Subject;
import io.millrace.client.read.MessageCounter;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// `GET /api/v1/topics/{topic}/count`: counts the messages of a topic. A response may come before all are counted;
/// `next_offsets` is then the `offset` of the next request.
public final class CountRoute {

    private CountRoute() {}

    /// Takes one step of the count.
    public static RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var topic = TopicMetadata.require(kafka, request.parameter("topic"));
        var offset = request.option("offset");
        var firsts = offset.isEmpty()
                ? Map.<Integer, Long>of()
                : StartOffsets.list(request, PartitionLeaders.require(kafka, topic.name()), offset.get(), 0);
        var counter = MessageCounter.start(kafka, topic, firsts);
        try {
            counter.step();
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
            throw TopicMetadata.refusal(
                    kafka,
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    topic.name(),
                    Subject.topic(topic.name()),
                    Operation.READ);
        }
        var next = new TreeMap<>(firsts); // a partition that is missing now must not be counted twice
        counter.counts().forEach((partition, count) -> next.put(partition, count.next()));
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("messages", counter.messages())
                    .field("complete", counter.isComplete())
                    .startArray("partitions");
            counter.counts()
                    .forEach((partition, count) -> out.startObject()
                            .field("partition", partition)
                            .field("messages", count.messages())
                            .endObject());
            out.endArray().startObject("next_offsets");
            next.forEach((partition, first) -> out.field(partition.toString(), first));
            out.endObject()
                    .field("missing_partitions", counter.missingPartitions())
                    .endObject();
        });
    }
}
