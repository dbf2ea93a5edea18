package io.millrace.acceptance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Creates, produces and fetches record batches with plain requests, without a Kafka client in between.
final class BatchRequests {

    /// The last versions of Fetch and Produce that identify topics by name instead of id.
    static final int FETCH_BY_NAME = 12;

    static final int PRODUCE_BY_NAME = 12;

    private BatchRequests() {}

    /// A batch of uncompressed records with these values, without keys.
    static MemoryRecords uncompressed(String... values) {
        var records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++)
            records[i] = new SimpleRecord(
                    System.currentTimeMillis(), values[i].getBytes(java.nio.charset.StandardCharsets.UTF_8));
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    static ProduceRequestData produceRequest(String topic, int partition, BaseRecords records) {
        var data = new PartitionProduceData().setIndex(partition).setRecords(records);
        var topics = new TopicProduceDataCollection();
        topics.add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
        return new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000).setTopicData(topics);
    }

    /// The result of the only partition in a response.
    static PartitionProduceResponse onlyPartition(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().getFirst();
    }

    static PartitionProduceResponse send(RawConnection rpc, String topic, int partition, BaseRecords records)
            throws IOException {
        ProduceResponseData response =
                rpc.call(ApiKeys.PRODUCE, PRODUCE_BY_NAME, produceRequest(topic, partition, records));
        return onlyPartition(response);
    }

    /// A Fetch request for one partition, without a fetch session.
    static FetchRequestData fetchRequest(String topic, int partition, long offset, int maxWaitMs, int maxBytes) {
        return new FetchRequestData()
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(1)
                .setMaxBytes(maxBytes)
                .setSessionEpoch(-1)
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(maxBytes)))));
    }

    static FetchResponseData.PartitionData onlyPartition(FetchResponseData response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    /// All batches of partitions 0 to `partitions` (exclusive), as the broker stores them.
    static List<RecordBatch> readBatches(BrokerProcess broker, String topic, int partitions) throws IOException {
        var batches = new ArrayList<RecordBatch>();
        try (var rpc = RawConnection.connect(broker)) {
            for (int partition = 0; partition < partitions; partition++) {
                long offset = 0;
                while (true) {
                    var request = fetchRequest(topic, partition, offset, 0, 1 << 20);
                    FetchResponseData response = rpc.call(ApiKeys.FETCH, FETCH_BY_NAME, request);
                    var part = onlyPartition(response);
                    if (part.errorCode() != Errors.NONE.code())
                        throw new AssertionError(Errors.forCode(part.errorCode()));
                    long before = offset;
                    for (var batch : ((MemoryRecords) part.records()).batches()) {
                        batch.ensureValid();
                        batches.add(batch);
                        offset = batch.nextOffset();
                    }
                    if (offset == before) break;
                }
            }
        }
        return batches;
    }
}
