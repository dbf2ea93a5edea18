package io.millrace.broker.txn;

import io.millrace.model.Promise;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.request.ApiHandler;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.TxnMarkerAppender;
import java.util.ArrayList;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;

/// WriteTxnMarkers, versions 1 and 2: ends transactions in partitions that this node leads. Sent by transaction
/// coordinators, and by administrators to abort a hanging transaction. The response is sent when the markers are
/// committed.
public final class WriteTxnMarkersHandler
        implements ApiHandler<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData> {

    /// How long to wait until a marker is committed. After that the sender must retry.
    private static final long TIMEOUT_MS = 30_000;

    private final PartitionLookup lookup;
    private final TxnMarkerAppender markerAppender;

    public WriteTxnMarkersHandler(PartitionLookup lookup, TxnMarkerAppender markerAppender) {
        this.lookup = lookup;
        this.markerAppender = markerAppender;
    }

    @Override
    public Promise<WriteTxnMarkersResponseData> handle(RequestContext context, WriteTxnMarkersRequestData request) {
        var markers =
                request.markers().stream().map(marker -> write(context, marker)).toList();
        return Promise.allOf(markers).map(all -> new WriteTxnMarkersResponseData().setMarkers(all));
    }

    private Promise<WritableTxnMarkerResult> write(RequestContext context, WritableTxnMarker marker) {
        var end = new TransactionEnd(
                marker.producerId(),
                marker.producerEpoch(),
                marker.coordinatorEpoch(),
                marker.transactionResult(),
                marker.transactionVersion());
        var topics = new ArrayList<Promise<WritableTxnMarkerTopicResult>>();
        for (var topic : marker.topics()) {
            var partitions = topic.partitionIndexes().stream()
                    .map(index -> write(context, topic.name(), index, end))
                    .toList();
            topics.add(Promise.allOf(partitions)
                    .map(all -> new WritableTxnMarkerTopicResult()
                            .setName(topic.name())
                            .setPartitions(all)));
        }
        return Promise.allOf(topics)
                .map(all -> new WritableTxnMarkerResult()
                        .setProducerId(end.producerId())
                        .setTopics(all));
    }

    private Promise<WritableTxnMarkerPartitionResult> write(
            RequestContext context, String topic, int index, TransactionEnd end) {
        return lookup.callPartition(
                        context,
                        topic,
                        index,
                        (owner, partition) -> markerAppender
                                .endTransaction(owner, partition, end, TIMEOUT_MS)
                                .map(context::countError),
                        code -> code)
                .map(code -> new WritableTxnMarkerPartitionResult()
                        .setPartitionIndex(index)
                        .setErrorCode(code.code()));
    }
}
