package io.millrace.broker.fetch;

import io.millrace.metadata.image.UndoImage;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Leads a consumer from a position without a leader epoch in a deleted topic to the first record of the next
/// topic of that name. After `OFFSET_OUT_OF_RANGE` it asks for the end on the same connection, and would skip all
/// earlier records.
final class StalePositions {

    private StalePositions() {}

    /// Returns `response`.
    static FetchResponseData onFetched(RequestContext context, FetchResponseData response) {
        for (var topic : response.responses())
            for (var partition : topic.partitions())
                if (partition.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code())
                    context.image()
                            .topic(topic.topicId())
                            .or(() -> context.image().topic(topic.topic()))
                            .flatMap(found -> UndoImage.predecessorWithReaders(context.image(), found))
                            .ifPresent(deletion -> context.connectionState()
                                    .stalePositions()
                                    .add(new TopicPartition(deletion.name(), partition.partitionIndex())));
        return response;
    }

    /// Changes the first request for the end after such a fetch.
    static void correct(RequestContext context, String topic, ListOffsetsPartition requested) {
        if (context.connectionState().stalePositions().remove(new TopicPartition(topic, requested.partitionIndex()))
                && requested.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP)
            requested.setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }
}
