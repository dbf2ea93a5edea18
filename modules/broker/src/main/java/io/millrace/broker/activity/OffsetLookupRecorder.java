package io.millrace.broker.activity;

import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;

/// Records which offsets clients look up with ListOffsets. [OffsetLookupsHandler] reports them.
///
/// @param listOffsets answers the requests
public record OffsetLookupRecorder(ApiHandler<ListOffsetsRequestData, ListOffsetsResponseData> listOffsets, Clock clock)
        implements ApiHandler<ListOffsetsRequestData, ListOffsetsResponseData> {

    @Override
    public Promise<ListOffsetsResponseData> handle(RequestContext context, ListOffsetsRequestData request) {
        if (ConnectionState.isNode(context.connection())) return listOffsets.handle(context, request);
        return listOffsets.handle(context, request).map(response -> {
            record(context, request, response);
            return response;
        });
    }

    /// The response has the order of the request.
    private void record(RequestContext context, ListOffsetsRequestData request, ListOffsetsResponseData response) {
        long nowNs = clock.monotonicNs();
        var connection = context.connectionState().client();
        var client = connection.activity();
        if (client == null) return;
        var topics = response.topics().iterator();
        for (var requested : request.topics()) {
            var answers = topics.next().partitions().iterator();
            var topic = context.image().readableTopic(requested.name()).orElse(null);
            for (var asked : requested.partitions()) {
                long offset = answers.next().offset();
                if (topic == null || topic.partition(asked.partitionIndex()).isEmpty()) continue;
                var partition = new PartitionId(topic.id(), asked.partitionIndex());
                client.lookups().onLookup(partition, asked.timestamp(), offset, connection, nowNs);
            }
        }
    }
}
