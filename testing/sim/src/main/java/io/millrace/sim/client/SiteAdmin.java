package io.millrace.sim.client;

import static io.millrace.client.operation.LinkOperation.LINK;
import static io.millrace.client.operation.StorageOperation.STORAGE;

import io.millrace.model.Promise;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.client.RequestRouter.AnyNode;
import io.millrace.sim.client.RequestRouter.Leader;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Changes the topics and links of one cluster.
public record SiteAdmin(SiteClient client) {

    private static final int TIMEOUT_MS = 5_000;

    public Promise<Outcome<LinkAnswer>> link(LinkRequest request) {
        return client.send(
                new AnyNode(),
                LINK.request(request),
                0,
                SiteAdmin::answerIn,
                answer -> answer instanceof LinkAnswer.Failed failed
                        ? failed.code().code()
                        : Errors.NONE.code());
    }

    public Promise<Outcome<StorageAnswer>> storage(int node, StorageQuery query) {
        return client.send(
                new RequestRouter.Broker(node),
                STORAGE.request(query),
                0,
                (ListPartitionReassignmentsResponseData response) ->
                        STORAGE.readResponse(response).orElseThrow(),
                answer -> answer instanceof StorageAnswer.Failed failed
                        ? failed.code().code()
                        : Errors.NONE.code());
    }

    private static LinkAnswer answerIn(ListPartitionReassignmentsResponseData response) {
        var error = response.errorCode() == 0 ? Errors.UNSUPPORTED_VERSION : Errors.forCode(response.errorCode());
        return LINK.readResponse(response).orElse(new LinkAnswer.Failed(error, "the response has no answer"));
    }

    public Promise<Outcome<CreateTopicsResponseData>> createTopic(
            String name, int partitions, int replicas, Map<String, String> settings) {
        var topic =
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) replicas);
        new TreeMap<>(settings)
                .forEach((key, value) -> topic.configs()
                        .add(new CreatableTopicConfig().setName(key).setValue(value)));
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(topic);
        return client.router.send(
                new AnyNode(),
                request,
                7,
                response -> response.topics().find(name).errorCode());
    }

    public Promise<Outcome<DeleteTopicsResponseData>> deleteTopic(String name) {
        var request = new DeleteTopicsRequestData().setTopicNames(List.of(name)).setTimeoutMs(TIMEOUT_MS);
        return client.router.send(
                new AnyNode(),
                request,
                5,
                response -> response.responses().find(name).errorCode());
    }

    /// If this request arrives late, it cannot delete a later topic of the same name.
    public Promise<Outcome<DeleteTopicsResponseData>> deleteTopic(Uuid id) {
        var request = new DeleteTopicsRequestData()
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setTopicId(id)))
                .setTimeoutMs(TIMEOUT_MS);
        return client.router.send(
                new AnyNode(),
                request,
                6,
                response -> response.responses().iterator().next().errorCode());
    }

    public Promise<Outcome<CreatePartitionsResponseData>> setPartitionCount(String topic, int count) {
        var request = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics()
                .add(new CreatePartitionsTopic().setName(topic).setCount(count).setAssignments(null));
        return client.router.send(
                new AnyNode(),
                request,
                3,
                response -> response.results().getFirst().errorCode());
    }

    public Promise<Outcome<IncrementalAlterConfigsResponseData>> setConfig(String topic, String name, String value) {
        return setConfig(ConfigResource.Type.TOPIC, topic, name, value);
    }

    public Promise<Outcome<IncrementalAlterConfigsResponseData>> setConfig(
            ConfigResource.Type type, String resourceName, String name, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type.id())
                .setResourceName(resourceName);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return client.router.send(
                new AnyNode(),
                request,
                1,
                response -> response.responses().getFirst().errorCode());
    }

    public Promise<Outcome<DeleteRecordsResponseData>> deleteRecords(String topic, int partition, long before) {
        var request = new DeleteRecordsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new DeleteRecordsPartition()
                                .setPartitionIndex(partition)
                                .setOffset(before)))));
        return client.router.send(
                new Leader(topic, partition),
                request,
                2,
                response -> response.topics()
                        .find(topic)
                        .partitions()
                        .find(partition)
                        .errorCode());
    }

    /// Begins to move a partition.
    public Promise<Outcome<AlterPartitionReassignmentsResponseData>> move(
            String topic, int partition, List<Integer> replicas) {
        var request = new AlterPartitionReassignmentsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new ReassignableTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ReassignablePartition()
                                .setPartitionIndex(partition)
                                .setReplicas(replicas)))));
        return client.router.send(
                new AnyNode(),
                request,
                0,
                response -> response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .errorCode());
    }
}
