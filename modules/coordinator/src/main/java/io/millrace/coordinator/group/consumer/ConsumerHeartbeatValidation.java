package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Validates a ConsumerGroupHeartbeat, whatever the state of its group. Each refusal names the field that is
/// wrong, because the client shows that message to its user.
public final class ConsumerHeartbeatValidation {

    private ConsumerHeartbeatValidation() {}

    /// Why the request is refused; null if it is valid.
    public static @Nullable Refused refusal(ConsumerGroupHeartbeat heartbeat, GroupCoordinatorConfig config) {
        var invalidField = invalidField(heartbeat);
        if (!invalidField.isEmpty()) return new Refused(Errors.INVALID_REQUEST, invalidField);

        var assignor = heartbeat.memberUpdate().assignor();
        var supported = config.consumers().assignors();
        if (assignor != null && !supported.contains(assignor)) {
            return new Refused(
                    Errors.UNSUPPORTED_ASSIGNOR,
                    "ServerAssignor is '%s', but this cluster has only %s"
                            .formatted(assignor, String.join(", ", supported)));
        }
        return RecordSizeLimits.refusal(heartbeat, config);
    }

    /// Names the first field with an invalid value, and says why; empty if there is none.
    private static String invalidField(ConsumerGroupHeartbeat heartbeat) {
        var memberUpdate = heartbeat.memberUpdate();
        int epoch = heartbeat.epoch();
        var invalid = invalidMember(heartbeat.group(), heartbeat.memberRef(), memberUpdate.rack(), epoch);
        if (!invalid.isEmpty()) return invalid;
        if (epoch != ConsumerGroupMember.JOIN_GROUP_EPOCH) return "";

        if (memberUpdate.rebalanceTimeoutMs() == -1) return "RebalanceTimeoutMs is missing in a request to join";
        if (memberUpdate.owned() == null || !memberUpdate.owned().isEmpty()) {
            return "TopicPartitions is not an empty list, but a member that joins owns no partitions";
        }
        return memberUpdate.topics() == null && memberUpdate.regex() == null
                ? "SubscribedTopicNames and SubscribedTopicRegex are missing in a request to join"
                : "";
    }

    /// The same for the fields that heartbeats of streams groups have too.
    public static String invalidMember(
            String group, GroupCommand.MemberRef memberRef, @Nullable String rack, int epoch) {
        if (group.isBlank()) return "GroupId is empty";
        if (memberRef.memberId().isBlank()) return "MemberId is empty";
        if (isBlank(memberRef.instanceId())) return "InstanceId is empty (setting group.instance.id)";
        if (isBlank(rack)) return "RackId is empty (setting client.rack)";
        if (epoch < ConsumerGroupMember.LEAVE_GROUP_STATIC_EPOCH) return "MemberEpoch is %d".formatted(epoch);
        return epoch == ConsumerGroupMember.LEAVE_GROUP_STATIC_EPOCH && memberRef.instanceId() == null
                ? "InstanceId is missing, but only static members leave temporarily"
                : "";
    }

    private static boolean isBlank(@Nullable String text) {
        return text != null && text.isBlank();
    }
}
