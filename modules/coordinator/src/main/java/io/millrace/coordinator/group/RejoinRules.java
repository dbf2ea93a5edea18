package io.millrace.coordinator.group;

import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.RebalanceRules;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.model.statemachine.Decision;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Makes the members of a group drop their positions in a restored topic, so that they fetch the committed
/// offsets.
///
/// With an eager assignor, members drop them in any rebalance. If the server assigns partitions, they drop them
/// with the deleted topic. All other members keep their partitions until they are removed from the group.
final class RejoinRules {

    /// Those of Java, librdkafka, Sarama and KafkaJS.
    private static final List<String> EAGER_ASSIGNORS = List.of("range", "roundrobin", "sticky", "RoundRobinAssigner");

    private RejoinRules() {}

    /// @param machine decides the removal of members
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group,
            GroupCommand.Rejoin rejoin,
            ServerAssignedGroupUpdate.Context context,
            GroupStateMachine machine) {
        var topic = context.cluster().topic(rejoin.topic());
        if (topic == null)
            return Decision.reply(rejoin.token(), new GroupResponse.Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        var members = memberIds(group);
        if (rejoin.removed() > 0 || members.isEmpty())
            return Decision.reply(rejoin.token(), progress(members.size() >= rejoin.removed()));

        if (rejoin.step() != GroupCommand.Rejoin.Step.FORCE) {
            if (group instanceof ClassicGroup classic
                    && EAGER_ASSIGNORS.contains(
                            String.valueOf(classic.metadata().protocol()))) return rebalance(classic, rejoin, context);
            if (group instanceof ConsumerGroup consumers)
                return Decision.reply(
                        rejoin.token(),
                        progress(consumers.members().values().stream()
                                .flatMap(member -> member.heldPartitions().byTopic().keySet().stream())
                                .allMatch(id -> context.cluster().topic(id) != null)));
        }
        var all =
                members.stream().map(id -> new GroupCommand.MemberRef(id, null)).toList();
        return machine.decide(new GroupCommand.Leave(rejoin.token(), rejoin.group(), all), context.nowMs());
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> rebalance(
            ClassicGroup group, GroupCommand.Rejoin rejoin, ServerAssignedGroupUpdate.Context context) {
        boolean isJoining = group.state() instanceof ClassicGroupState.PreparingRebalance;
        if (isJoining || rejoin.step() == GroupCommand.Rejoin.Step.CHECK)
            return Decision.reply(rejoin.token(), progress(!isJoining));

        var update = new ClassicGroupUpdate(group, context.nowMs(), context.config());
        RebalanceRules.prepare(update, "a topic is restored");
        update.reply(rejoin.token(), progress(false));
        return update.decision();
    }

    private static Collection<String> memberIds(@Nullable Group group) {
        return switch (group) {
            case ClassicGroup classic ->
                classic.members().stream().map(ClassicGroupMember::id).toList();
            case ConsumerGroup consumers -> consumers.members().keySet();
            case StreamsGroup streams -> streams.members().keySet();
            case ShareGroup _ -> List.of();
            case null -> List.of();
        };
    }

    private static GroupResponse progress(boolean isDone) {
        return isDone ? new GroupResponse.Done() : new GroupResponse.Refused(Errors.REBALANCE_IN_PROGRESS);
    }
}
