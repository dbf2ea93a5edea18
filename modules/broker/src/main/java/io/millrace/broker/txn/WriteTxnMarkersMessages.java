package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.WriteMarkersTask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Builds WriteTxnMarkers requests and reads their responses, for the coordinator.
final class WriteTxnMarkersMessages {

    /// The first version with the producer's transaction version.
    static final int VERSION = 2;

    private WriteTxnMarkersMessages() {}

    static WriteTxnMarkersRequestData request(
            WriteMarkersTask markers, Collection<TxnPartition> partitions, int coordinatorEpoch) {
        var topics = new TreeMap<String, List<Integer>>();
        for (var partition : partitions) {
            topics.computeIfAbsent(partition.topic(), _ -> new ArrayList<>()).add(partition.partition());
        }
        var marker = new WritableTxnMarker()
                .setProducerId(markers.producer().id())
                .setProducerEpoch(markers.producer().epoch())
                .setTransactionResult(markers.commit())
                .setCoordinatorEpoch(coordinatorEpoch)
                .setTransactionVersion((byte) markers.version());
        topics.forEach((topic, numbers) ->
                marker.topics().add(new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(numbers)));
        return new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
    }

    /// Returns the error code of each partition.
    static Map<TxnPartition, Errors> errorCodes(WriteTxnMarkersResponseData response) {
        var codes = new TreeMap<TxnPartition, Errors>();
        for (var marker : response.markers()) {
            for (var topic : marker.topics()) {
                for (var partition : topic.partitions()) {
                    codes.put(
                            new TxnPartition(topic.name(), partition.partitionIndex()),
                            Errors.forCode(partition.errorCode()));
                }
            }
        }
        return codes;
    }
}
