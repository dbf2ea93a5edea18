package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.access.Operation;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// Deletes the oldest records of a topic.
///
/// @param before      the first offset that each partition keeps
/// @param needsUpload see [Step#ifUndoable]
public record DeleteRecords(String topic, Map<Integer, Long> before, boolean needsUpload) implements Step {

    /// Deletes them also if the object store has not got them.
    public DeleteRecords(String topic, Map<Integer, Long> before) {
        this(topic, before, false);
    }

    /// Deletes the records that a topic has now.
    public static DeleteRecords all(RequestSender kafka, MetadataResponseTopic topic)
            throws IOException, InterruptedException {
        var partitions = topic.partitions().stream()
                .map(each -> new TopicPartition(topic.name(), each.partitionIndex()))
                .toList();
        var ends = new TreeMap<Integer, Long>();
        new PartitionOffsets(kafka)
                .find(partitions, OffsetLookup.LATEST)
                .forEach((each, end) -> ends.put(each.partition(), end));
        return new DeleteRecords(topic.name(), ends);
    }

    /// Refuses what the leaders would refuse, as far as the user may see the settings: DeleteRecords has no dry
    /// run.
    public static void requireDeletable(RequestSender kafka, String topic) throws IOException, InterruptedException {
        if (TopicMetadata.require(kafka, topic).isInternal())
            throw conflict("not possible for internal topic " + topic, "the cluster deletes its records itself");
        requireNoSchemas(topic);
        var settings = Setting.ofTopic(kafka, topic).orElse(List.of());
        var view = ViewDefinition.in(settings);
        if (view.isPresent())
            throw conflict(
                    topic + " is a view: its records are in " + view.get().source(), "delete them there");
        requireOwnRecords(kafka, topic);
        if (Setting.policy(settings).isOnlyCompacted())
            throw conflict(
                    "the records of %s cannot be deleted: its cleanup.policy is compact, without delete"
                            .formatted(topic),
                    "write a record without a value for each key, or add delete to the policy, which turns retention on");
    }

    /// Refuses a mirror, and a topic that is read from the object store of another cluster.
    public static void requireOwnRecords(RequestSender kafka, String topic) throws IOException, InterruptedException {
        if (TopicMetadata.isCopy(kafka, topic))
            throw conflict(
                    topic + " is read-only: its records come from another cluster",
                    "delete them in the cluster where they are written");
    }

    private static void requireNoSchemas(String topic) throws ClientException {
        if (topic.equals(TopicNameRules.SCHEMAS))
            throw conflict(
                    topic + " has the schemas of the registry",
                    "delete those that you do not need: millrace schema delete");
    }

    private static ClientException conflict(String detail, String advice) {
        return new ClientException(new Failure.Conflict(detail, advice));
    }

    @Override
    public String description() {
        return "delete the records of topic %s before these offsets, by partition: %s"
                .formatted(topic, new TreeMap<>(before));
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onTopic(Operation.DELETE, topic));
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.RecordsDeleted(topic, partition -> before.getOrDefault(partition, 0L)));
    }

    @Override
    public DeleteRecords ifUndoable() {
        return new DeleteRecords(topic, before, true);
    }

    @Override
    public void validate(RequestSender kafka) throws ClientException {
        requireNoSchemas(topic);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        Retries.run(kafka, () -> {
            delete(kafka);
            return this;
        });
    }

    private void delete(RequestSender kafka) throws IOException, InterruptedException {
        var byLeader = new TreeMap<Integer, DeleteRecordsTopic>();
        for (var partition : TopicMetadata.require(kafka, topic).partitions()) {
            var offset = before.get(partition.partitionIndex());
            if (offset == null) continue;
            if (partition.leaderId() < 0) check(Errors.LEADER_NOT_AVAILABLE.code(), partition.partitionIndex());
            byLeader.computeIfAbsent(partition.leaderId(), _ -> new DeleteRecordsTopic().setName(topic))
                    .partitions()
                    .add(new DeleteRecordsPartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setOffset(offset));
        }
        for (var leader : byLeader.entrySet()) {
            var request = new DeleteRecordsRequestData()
                    .setTimeoutMs(kafka.timeoutMs())
                    .setTopics(List.of(leader.getValue()));
            if (needsUpload) PrivateTag.IF_UNDOABLE.add(request);
            for (var result : kafka.send(leader.getKey(), Call.of(request), kafka.timeout())
                    .topics()) {
                for (var partition : result.partitions()) {
                    if (PrivateTag.IF_UNDOABLE.isIn(partition)) throw notUndoable(partition.partitionIndex());
                    check(partition.errorCode(), partition.partitionIndex());
                }
            }
        }
    }

    private ClientException notUndoable(int partition) {
        var outcome = "the records of %s-%d were not deleted%s"
                .formatted(topic, partition, before.size() > 1 ? " (those of other partitions may have been)" : "");
        return new ClientException(
                new Failure.NotUndoable(topic, outcome, "the object store has not got its records in time"));
    }

    private void check(short code, int partition) throws ClientException {
        var reason = code == Errors.POLICY_VIOLATION.code()
                ? "the topic is read-only, or its cleanup.policy is compact"
                : null;
        ClientException.check(code, reason, Subject.partition(topic, partition));
    }
}
