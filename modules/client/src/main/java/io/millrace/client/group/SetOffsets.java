package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.model.access.Operation;
import io.millrace.model.metrics.ClientState;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;

/// Sets offsets of a group without members, all in one request. Creates the group if it does not exist.
public record SetOffsets(String group, boolean isShared, Map<TopicPartition, OffsetAndMetadata> offsets)
        implements BatchStep {

    /// For a share group in one topic.
    public static SetOffsets ofShareGroup(String group, String topic, Map<Integer, Long> byPartition) {
        var offsets = new LinkedHashMap<TopicPartition, OffsetAndMetadata>();
        byPartition.forEach((index, to) -> offsets.put(new TopicPartition(topic, index), new OffsetAndMetadata(to)));
        return new SetOffsets(group, true, offsets);
    }

    @Override
    public List<String> descriptions() {
        var lines = new ArrayList<String>();
        offsets.forEach((partition, to) -> lines.add("move group %s to offset %d in partition %d of %s"
                .formatted(group, to.offset(), partition.partition(), partition.topic())));
        return lines;
    }

    @Override
    public List<Permission> permissions() {
        var topics = PartitionOffsets.byTopic(offsets.keySet()).keySet();
        return ChangeRules.permissions(Operation.READ, group, topics);
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        var description = GroupDescription.find(kafka, group);
        if (description.isPresent()) ChangeRules.requireNoMembers(group, description.get());
        else if (isShared)
            new ShareGroupRequests(kafka, new CoordinatorRequests(group)).requireCapacity(offsets.size());
    }

    @Override
    public List<Effect> effects() {
        var unmoved = new OffsetAndMetadata(0);
        return PartitionOffsets.byTopic(offsets.keySet()).keySet().stream()
                .<Effect>map(topic -> new Effect.OffsetsMoved(
                        group,
                        topic,
                        index -> offsets.getOrDefault(new TopicPartition(topic, index), unmoved)
                                .offset()))
                .toList();
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        if (isShared) send(kafka, Call.of(alteration()), AlterShareGroupOffsetsResponse::new);
        else send(kafka, Call.of(PrivateTag.OFFSET_RESET.add(commit())), OffsetCommitResponse::new);
    }

    private <R extends ApiMessage> void send(RequestSender kafka, Call<R> call, Function<R, AbstractResponse> wrap)
            throws IOException, InterruptedException {
        var codeOf = wrap.andThen(ChangeRules::errorOf);
        var response = new CoordinatorRequests(group).send(kafka, call, codeOf);
        var code = codeOf.apply(response);
        if (code == Errors.POLICY_VIOLATION && response instanceof AlterShareGroupOffsetsResponseData altered) {
            // without a reason for the whole group, single partitions were refused
            var reason = altered.errorCode() == code.code() ? altered.errorMessage() : ClientState.SHARE_STATES_FULL;
            ClientException.check(code.code(), reason, Subject.group(group));
        }
        ChangeRules.check(group, code);
    }

    private OffsetCommitRequestData commit() {
        var topics = new TreeMap<String, OffsetCommitRequestTopic>();
        offsets.forEach(
                (partition, to) -> topics.computeIfAbsent(partition.topic(), new OffsetCommitRequestTopic()::setName)
                        .partitions()
                        .add(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition.partition())
                                .setCommittedOffset(to.offset())
                                .setCommittedLeaderEpoch(to.leaderEpoch().orElse(-1))
                                .setCommittedMetadata(to.metadata())));
        return new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values()));
    }

    private AlterShareGroupOffsetsRequestData alteration() {
        var topics = new TreeMap<String, AlterShareGroupOffsetsRequestTopic>();
        offsets.forEach((partition, to) -> topics.computeIfAbsent(
                        partition.topic(), new AlterShareGroupOffsetsRequestTopic()::setTopicName)
                .partitions()
                .add(new AlterShareGroupOffsetsRequestPartition()
                        .setPartitionIndex(partition.partition())
                        .setStartOffset(to.offset())));
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics().addAll(topics.values());
        return request;
    }
}
