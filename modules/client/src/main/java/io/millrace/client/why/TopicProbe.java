package io.millrace.client.why;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.read.CommittedRecords;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.model.OffsetRange;
import io.millrace.wire.DeletedOnRequestField;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// Asks the leaders of one topic for offsets and records, each once. Partitions without an answer are left out.
record TopicProbe(RequestSender kafka, NodeSurvey nodes, MetadataResponseTopic topic) {

    private static final int SAMPLE_BYTES = 256 << 10;
    private static final int SAMPLE_RECORDS = 500;

    /// @param timestamp see [OffsetLookup]. Partitions without a record from that time on are left out
    Map<Integer, Long> offsets(long timestamp) throws IOException, InterruptedException {
        return offsets(timestamp, IsolationLevel.READ_UNCOMMITTED);
    }

    /// The ends before open transactions.
    Map<Integer, Long> stableEnds() throws IOException, InterruptedException {
        return offsets(OffsetLookup.LATEST, IsolationLevel.READ_COMMITTED);
    }

    /// What DeleteRecords has last deleted in a partition; empty if its leader does not know, or does not answer.
    OffsetRange deletedOnRequest(int partition) throws IOException, InterruptedException {
        int leader = leaderOf(partition);
        var request = PrivateTag.DELETED_ON_REQUEST.add(OffsetLookup.request(
                topic.name(), List.of(partition), OffsetLookup.EARLIEST, IsolationLevel.READ_UNCOMMITTED));
        return nodes.ask(leader, _ -> kafka.send(leader, Call.of(request), NodeSurvey.TIMEOUT))
                .map(response -> DeletedOnRequestField.read(
                        response.topics().getFirst().partitions().getFirst()))
                .orElse(OffsetRange.EMPTY);
    }

    private Map<Integer, Long> offsets(long timestamp, IsolationLevel isolation)
            throws IOException, InterruptedException {
        var offsets = new TreeMap<Integer, Long>();
        for (int node : nodes.nodes()) {
            var led = ledBy(node);
            if (led.isEmpty()) continue;
            var answer = nodes.ask(
                    node,
                    _ -> OffsetLookup.ask(kafka, node, topic.name(), led, timestamp, isolation, NodeSurvey.TIMEOUT));
            for (var found : answer.orElse(List.of()))
                if (found.errorCode() == Errors.NONE.code() && found.offset() >= 0)
                    offsets.put(found.partitionIndex(), found.offset());
        }
        return offsets;
    }

    /// The next committed records of a partition; empty if they cannot be read, for example for lack of the right.
    Optional<CommittedRecords> sample(int partition, long offset) throws IOException, InterruptedException {
        int leader = leaderOf(partition);
        var wanted = new FetchRequestData.FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(SAMPLE_BYTES);
        var request = new FetchRequestData()
                .setMaxBytes(SAMPLE_BYTES)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic.name()).setPartitions(List.of(wanted))));
        var fetched = nodes.ask(leader, _ -> kafka.send(leader, Call.of(request), NodeSurvey.TIMEOUT))
                .flatMap(response -> response.responses().stream()
                        .flatMap(each -> each.partitions().stream())
                        .findAny())
                .filter(data -> data.errorCode() == Errors.NONE.code());
        if (fetched.isEmpty()) return Optional.empty();
        var budget = ReadBudget.current();
        budget.release();
        var page = new CommittedRecords.Page(budget, SAMPLE_RECORDS, true);
        return Optional.of(CommittedRecords.of(topic.name(), fetched.get(), offset, page));
    }

    /// The producer of the oldest open transaction in each of these partitions; none without the right to read.
    Map<Integer, Long> holders(List<Integer> partitions) throws IOException, InterruptedException {
        var holders = new TreeMap<Integer, Long>();
        for (int node : nodes.nodes()) {
            var led = ledBy(node).stream().filter(partitions::contains).toList();
            if (led.isEmpty()) continue;
            var request = new DescribeProducersRequestData();
            request.topics()
                    .add(new DescribeProducersRequestData.TopicRequest()
                            .setName(topic.name())
                            .setPartitionIndexes(led));
            var answer = nodes.ask(node, _ -> kafka.send(node, Call.of(request), NodeSurvey.TIMEOUT));
            for (var partition : answer.map(
                            each -> each.topics().iterator().next().partitions())
                    .orElse(List.of()))
                partition.activeProducers().stream()
                        .filter(producer -> producer.currentTxnStartOffset() >= 0)
                        .min(Comparator.comparingLong(producer -> producer.currentTxnStartOffset()))
                        .ifPresent(oldest -> holders.put(partition.partitionIndex(), oldest.producerId()));
        }
        return holders;
    }

    private int leaderOf(int partition) {
        return topic.partitions().stream()
                .filter(each -> each.partitionIndex() == partition)
                .findAny()
                .orElseThrow()
                .leaderId();
    }

    private List<Integer> ledBy(int node) {
        return topic.partitions().stream()
                .filter(each -> each.leaderId() == node)
                .map(MetadataResponsePartition::partitionIndex)
                .toList();
    }
}
