package io.millrace.broker.access;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.List;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/// Produce needs the right to write to each topic, and the transactional id if there is one.
final class ProduceCheck implements AccessCheck<ProduceRequestData, ProduceResponseData> {

    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;

    @Override
    public Promise<ProduceResponseData> handle(
            RequestContext context,
            ProduceRequestData request,
            ApiHandler<ProduceRequestData, ProduceResponseData> handler) {
        var id = request.transactionalId();
        if (id != null && !context.access().allowsForTransactionalId(Operation.WRITE, id))
            return refuseAll(context, request);
        var refused = AccessCheck.removeRefused(request.topicData(), topic -> isAllowed(context, topic));
        if (refused.isEmpty()) return handler.handle(context, request);
        return handler.handle(context, request).map(response -> addErrors(context, response, refused));
    }

    /// The handler answers for topics that do not exist.
    private static boolean isAllowed(RequestContext context, TopicProduceData topic) {
        boolean byId = context.version() >= FIRST_VERSION_WITH_TOPIC_IDS;
        return TopicChecks.isAllowed(context, Operation.WRITE, byId, topic.name(), topic.topicId());
    }

    /// Kafka has no response for a producer that expects none.
    private static Promise<ProduceResponseData> refuseAll(RequestContext context, ProduceRequestData request) {
        if (request.acks() != 0) return AccessCheck.refuse(context, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        context.suppressResponse();
        reportUnanswered(context);
        return Promise.completed(new ProduceResponseData());
    }

    private static ProduceResponseData addErrors(
            RequestContext context, ProduceResponseData response, List<TopicProduceData> refused) {
        if (context.expectsNoResponse()) reportUnanswered(context);
        for (var topic : refused) {
            var partitions = topic.partitionData().stream()
                    .map(partition -> new PartitionProduceResponse()
                            .setIndex(partition.index())
                            .setErrorCode(TopicChecks.refusedTopic(context))
                            .setBaseOffset(-1)
                            .setLogStartOffset(-1))
                    .toList();
            response.responses()
                    .add(new TopicProduceResponse()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitionResponses(partitions));
        }
        return response;
    }

    private static void reportUnanswered(RequestContext context) {
        context.connection().onUnansweredRefusal("a client without permission to write sent a batch with acks=0");
    }
}
