package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetDeleteResponse;

/// Deletes offsets of a group in topics that its members do not read. A share group loses all offsets in the topics.
record DeleteOffsets(String group, boolean isShared, Map<String, Set<Integer>> partitions) implements Step {

    @Override
    public String description() {
        return "delete the offsets of group %s in these partitions: %s".formatted(group, partitions);
    }

    @Override
    public List<Permission> permissions() {
        return ChangeRules.permissions(Operation.DELETE, group, partitions.keySet());
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        var description = GroupDescription.find(kafka, group).orElse(null);
        if (description == null || description.members().isEmpty()) return;
        if (isShared) ChangeRules.requireNoMembers(group, description);
        for (var topic : description.subscribedTopics())
            if (partitions.containsKey(topic))
                throw new ClientException(new Failure.Refused(
                        Errors.GROUP_SUBSCRIBED_TO_TOPIC,
                        "members of group %s are subscribed to %s".formatted(group, topic)));
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.OffsetsDeleted(group, Set.copyOf(PartitionOffsets.flatten(partitions))));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(group);
        if (isShared) {
            new ShareGroupRequests(kafka, coordinator).deleteOffsets(partitions.keySet());
            return;
        }
        var request = new OffsetDeleteRequestData().setGroupId(group);
        partitions.forEach((name, numbers) -> {
            var topic = new OffsetDeleteRequestTopic().setName(name);
            for (int number : numbers)
                topic.partitions().add(new OffsetDeleteRequestPartition().setPartitionIndex(number));
            request.topics().add(topic);
        });
        var response = coordinator.send(kafka, Call.of(request), each -> Errors.forCode(each.errorCode()));
        ChangeRules.check(group, ChangeRules.errorOf(new OffsetDeleteResponse(response)));
    }
}
