package io.millrace.client.queue;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The requests that create and delete the parts of a queue. Each throws a [ClientException] if the cluster refuses.
record QueueRequests(RequestSender kafka) {

    /// Kafka's number for the cluster's default number of partitions or replicas.
    static final int DEFAULT = -1;

    private static final int TIMEOUT_MS = 30_000;
    private static final Duration TIMEOUT = Duration.ofMillis(TIMEOUT_MS);

    static CreatableTopic newTopic(String name, int partitions, int replicas, Map<String, String> config) {
        var topic =
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) replicas);
        config.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        return topic;
    }

    void createTopic(CreatableTopic topic, boolean validateOnly) throws IOException, InterruptedException {
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
        request.topics().add(topic.duplicate());
        var result = send(Call.of(request)).topics().iterator().next();
        check(result.errorCode(), result.errorMessage(), "topic " + topic.name());
    }

    void deleteTopic(String topic) throws IOException, InterruptedException {
        var request = new DeleteTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new DeleteTopicState().setName(topic)));
        var result = send(Call.of(request)).responses().iterator().next();
        check(result.errorCode(), result.errorMessage(), "topic " + topic);
    }

    /// Deletes all records that the partitions have now.
    void deleteRecords(QueueTopic topic) throws IOException, InterruptedException {
        topic.requireLeaders();
        for (var leader : topic.byLeader().entrySet()) {
            var wanted = new DeleteRecordsTopic().setName(topic.name());
            for (int partition : leader.getValue())
                wanted.partitions()
                        .add(new DeleteRecordsPartition()
                                .setPartitionIndex(partition)
                                .setOffset(DeleteRecordsRequest.HIGH_WATERMARK));
            var request =
                    new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(wanted));
            var response = kafka.send(leader.getKey(), Call.of(request), TIMEOUT);
            for (var result : response.topics())
                for (var partition : result.partitions()) check(partition.errorCode(), null, "topic " + topic.name());
        }
    }

    /// Whether the cluster checks rights. A client without any right learns that, too.
    boolean hasAccessControl() throws IOException, InterruptedException {
        var request = new DescribeAclsRequestData()
                .setResourceTypeFilter(ResourceType.CLUSTER.code())
                .setResourceNameFilter(null)
                .setPatternTypeFilter(PatternType.LITERAL.code())
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
        return send(Call.of(request)).errorCode() != Errors.SECURITY_DISABLED.code();
    }

    private <R extends ApiMessage> R send(Call<R> call) throws IOException, InterruptedException {
        return kafka.send(kafka.nodeId(), call, TIMEOUT);
    }

    /// @param subject what the request was about, such as `topic orders`
    static void check(short code, @Nullable String message, String subject) throws ClientException {
        if (code != Errors.NONE.code())
            throw ClientException.refused(Errors.forCode(code), Optional.ofNullable(message), subject);
    }
}
