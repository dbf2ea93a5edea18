package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersRequest;

/// Kafka's own requests to the controller, which any node passes on. They do no harm if they arrive twice, so each
/// is repeated until there is a response.
public final class ControllerRequests {

    private ControllerRequests() {}

    /// Starts to move partitions to these nodes, the preferred leader first.
    ///
    /// @param mayChangeCount whether the number of replicas may change; if not, a partition that is being moved is
    ///     refused
    public static void reassign(
            RequestSender kafka, Map<TopicPartition, List<Integer>> replicas, boolean mayChangeCount)
            throws IOException, InterruptedException {
        var topics = new TreeMap<String, ReassignableTopic>();
        replicas.forEach((partition, nodes) -> topics.computeIfAbsent(
                        partition.topic(), name -> new ReassignableTopic().setName(name))
                .partitions()
                .add(new ReassignablePartition()
                        .setPartitionIndex(partition.partition())
                        .setReplicas(nodes)));
        var request = new AlterPartitionReassignmentsRequestData()
                .setTimeoutMs(kafka.timeoutMs())
                .setAllowReplicationFactorChange(mayChangeCount)
                .setTopics(List.copyOf(topics.values()));
        var response = Retries.untilAnswered(kafka, () -> kafka.send(Call.of(request)));
        ClientException.check(response.errorCode(), response.errorMessage(), Subject.NONE);
        for (var topic : response.responses())
            for (var result : topic.partitions())
                ClientException.check(result.errorCode(), result.errorMessage(), Subject.NONE);
    }

    /// Makes the first replica that is up the leader, even if it lacks records. An election that is not needed any
    /// more is no failure: the response to an earlier attempt may have been lost.
    public static void electUncleanLeader(RequestSender kafka, TopicPartition partition)
            throws IOException, InterruptedException {
        var request = new ElectLeadersRequest.Builder(ElectionType.UNCLEAN, List.of(partition), kafka.timeoutMs());
        var response = Retries.untilAnswered(
                kafka, () -> kafka.send(Call.of(request.build().data())));
        ClientException.check(response.errorCode(), null, Subject.NONE);
        for (var topic : response.replicaElectionResults())
            for (var result : topic.partitionResult())
                if (result.errorCode() != Errors.ELECTION_NOT_NEEDED.code())
                    ClientException.check(result.errorCode(), result.errorMessage(), Subject.NONE);
    }

    /// Removes a node from the cluster. Throws `NOT_CONTROLLER` at once, and the caller decides whether to retry.
    public static void unregister(RequestSender kafka, int node) throws IOException, InterruptedException {
        var call = Call.of(new UnregisterBrokerRequestData().setBrokerId(node));
        var response = Retries.untilAnswered(kafka, () -> {
            var attempt = kafka.sendOnce(call, kafka.timeout());
            if (attempt.errorCode() == Errors.REQUEST_TIMED_OUT.code())
                throw new UnansweredException(Errors.REQUEST_TIMED_OUT.message());
            return attempt;
        });
        ClientException.check(response.errorCode(), response.errorMessage(), Subject.NONE);
    }
}
