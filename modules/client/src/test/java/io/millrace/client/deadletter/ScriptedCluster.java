package io.millrace.client.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.wire.RedriveCheckField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Answers the requests of a redrive as one node does. Every topic has one partition.
final class ScriptedCluster implements RequestSender {

    /// Decides about each batch, by the values of its records.
    Function<List<String>, Errors> onProduce = _ -> Errors.NONE;

    Uuid topicId = new Uuid(1, 1);

    /// The values of each transaction that has ended, after `commit` or `abort`.
    final List<List<String>> transactions = new ArrayList<>();

    /// The sources that the redrive has asked about. The cluster confirms all but `payments`.
    final List<String> checked = new ArrayList<>();

    private final List<String> written = new ArrayList<>();

    @Override
    public int nodeId() {
        return 1;
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
        return call.responseType()
                .cast(
                        switch (call.request()) {
                            case MetadataRequestData metadata -> describe(metadata);
                            case ProduceRequestData produce -> append(produce);
                            case EndTxnRequestData end -> end(end.committed());
                            case FindCoordinatorRequestData _ ->
                                new FindCoordinatorResponseData()
                                        .setCoordinators(List.of(new FindCoordinatorResponseData.Coordinator()));
                            case OffsetFetchRequestData _ ->
                                new OffsetFetchResponseData()
                                        .setGroups(List.of(new OffsetFetchResponseData.OffsetFetchResponseGroup()));
                            case AddPartitionsToTxnRequestData _ -> added();
                            default -> call.api().messageType.newResponse();
                        });
    }

    private MetadataResponseData describe(MetadataRequestData request) {
        var name = Objects.requireNonNull(request.topics()).getFirst().name();
        var response = new MetadataResponseData();
        response.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName(name)
                        .setTopicId(topicId)
                        .setPartitions(List.of(new MetadataResponseData.MetadataResponsePartition())));
        if (RedriveCheckField.deadLetterTopic(request).isEmpty()) return response;
        checked.add(name);
        if ("payments".equals(name)) RedriveCheckField.writeObstacle("forged", response);
        return response;
    }

    private static AddPartitionsToTxnResponseData added() {
        var topic = new AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult();
        topic.resultsByPartition().add(new AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult());
        var response = new AddPartitionsToTxnResponseData();
        response.resultsByTopicV3AndBelow().add(topic);
        return response;
    }

    private ProduceResponseData append(ProduceRequestData request) {
        var records = (MemoryRecords)
                request.topicData().iterator().next().partitionData().getFirst().records();
        var values = new ArrayList<String>();
        records.records()
                .forEach(record -> values.add(UTF_8.decode(record.value()).toString()));
        var code = onProduce.apply(values);
        if (code == Errors.NONE) written.addAll(values);
        var result = new ProduceResponseData.PartitionProduceResponse().setErrorCode(code.code());
        var response = new ProduceResponseData();
        response.responses().add(new ProduceResponseData.TopicProduceResponse().setPartitionResponses(List.of(result)));
        return response;
    }

    private EndTxnResponseData end(boolean isCommitted) {
        written.addFirst(isCommitted ? "commit" : "abort");
        transactions.add(List.copyOf(written));
        written.clear();
        return new EndTxnResponseData();
    }
}
