package io.millrace.broker.fetch;

import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.request.RequestContext;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Leads a consumer from a position without a leader epoch in a deleted topic to the first record of the next
/// topic of that name. After `OFFSET_OUT_OF_RANGE` it asks for the end on the same connection, and would skip all
/// earlier records.
final class StalePositions {

    /// A fetch names no group.
    private static final String NO_GROUP = "";

    private StalePositions() {}

    /// Puts a position out of range if its connection has brought it from the deleted topic. The next topic may
    /// have reached that offset already.
    static void beforeFetch(RequestContext context, List<FetchSession.Position> positions) {
        if (context.version() >= FetchHandler.FIRST_VERSION_WITH_TOPIC_IDS) return;
        var image = context.image();
        var known = context.connectionState().positions();
        for (var position : positions) {
            var topic = image.topic(position.key().topic()).orElse(null);
            int index = position.key().partition();
            long offset = position.requested().fetchOffset();
            if (topic == null) continue;
            var last = known.find(NO_GROUP, topic.name(), index);
            boolean isStale = last != null
                    && offset > 0
                    && !last.topic().equals(topic.id())
                    && UndoImage.predecessorWithReaders(image, topic)
                            .filter(deletion -> offset == last.offset()
                                    || offset == deletion.saved().ends().getOrDefault(index, -1L))
                            .isPresent();
            if (isStale) position.requested().setFetchOffset(Long.MAX_VALUE);
            else known.put(NO_GROUP, topic, index, offset);
        }
    }

    /// Returns `response`.
    static FetchResponseData onFetched(RequestContext context, FetchResponseData response) {
        for (var topic : response.responses())
            for (var partition : topic.partitions())
                if (partition.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code())
                    context.image()
                            .topic(topic.topicId())
                            .or(() -> context.image().topic(topic.topic()))
                            .filter(found -> UndoImage.predecessorWithReaders(context.image(), found)
                                    .isPresent())
                            .ifPresent(found -> onOutOfRange(context, found, partition.partitionIndex()));
        return response;
    }

    private static void onOutOfRange(RequestContext context, Topic topic, int partition) {
        context.connectionState().stalePositions().add(new TopicPartition(topic.name(), partition));
        context.connectionState().positions().put(NO_GROUP, topic, partition, -1);
    }

    /// Changes the first request for the end after such a fetch.
    static void correct(RequestContext context, String topic, ListOffsetsPartition requested) {
        if (context.connectionState().stalePositions().remove(new TopicPartition(topic, requested.partitionIndex()))
                && requested.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP)
            requested.setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }
}
