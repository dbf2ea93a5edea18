package io.millrace.coordinator.group.state;

import io.millrace.config.StreamsGroupConfig;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.StreamsGroupMember.QueryEndpoint;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsStatus;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.coordinator.topology.TopologyLayout;
import io.millrace.model.activity.ChildFetches;
import io.millrace.model.retention.GroupPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The replies of a `GroupStateMachine`.
public sealed interface GroupResponse {

    /// The request failed and changed nothing.
    ///
    /// @param reason what is wrong, for the user of the client; null if the code says it all
    record Refused(Errors code, @Nullable String reason) implements GroupResponse {

        public Refused(Errors code) {
            this(code, null);
        }

        /// For a group in which the server assigns, and a member that it does not have.
        public static Refused unknownMember(String group, String memberId) {
            return new Refused(Errors.UNKNOWN_MEMBER_ID, "group '%s' has no member '%s'".formatted(group, memberId));
        }

        /// For a group that does not exist; the reason is Kafka's.
        public static Refused groupNotFound(String group) {
            return new Refused(Errors.GROUP_ID_NOT_FOUND, "Group %s not found.".formatted(group));
        }
    }

    /// Success, without data.
    record Done() implements GroupResponse {}

    /// The answer to [GroupCommand.FindCandidates].
    record CandidatesFound(List<ChildFetches.Candidate> candidates) implements GroupResponse {}

    /// JoinGroup failed.
    ///
    /// @param memberId the id to use in the next request; empty for none
    /// @param reason   as in [Refused]
    record JoinRefused(
            Errors code, String memberId, @Nullable String reason) implements GroupResponse {

        public JoinRefused(Errors code, String memberId) {
            this(code, memberId, null);
        }

        /// The group has reached the limit that `reason` names.
        public static JoinRefused atLimit(String reason) {
            return new JoinRefused(Errors.GROUP_MAX_SIZE_REACHED, "", reason);
        }
    }

    /// JoinGroup succeeded: the member is part of a generation.
    ///
    /// @param protocol       chosen by the group
    /// @param skipAssignment the leader gets all members, but must not assign partitions (KIP-814)
    /// @param members        all members, for the leader; empty for the others
    record Joined(
            String memberId,
            int generation,
            @Nullable String protocolType,
            @Nullable String protocol,
            String leader,
            boolean skipAssignment,
            List<JoinedMember> members)
            implements GroupResponse {}

    /// A member, as the leader sees it.
    record JoinedMember(String memberId, @Nullable String instanceId, OpaqueBytes metadata) {}

    /// SyncGroup succeeded, with the member's assignment.
    record Synced(@Nullable String protocolType, @Nullable String protocol, OpaqueBytes assignment)
            implements GroupResponse {}

    /// The result for each member, in the order of the request.
    record Left(List<LeftMember> members) implements GroupResponse {}

    /// @param code `NONE` if the member was removed
    record LeftMember(String memberId, @Nullable String instanceId, Errors code) {}

    /// The result for each partition of an offset commit, in the order of the request.
    record Committed(List<PartitionCode> partitions) implements GroupResponse {}

    /// The result for each partition of an offset deletion, in the order of the request.
    record OffsetsDeleted(List<PartitionCode> partitions) implements GroupResponse {}

    /// @param code `NONE` on success
    record PartitionCode(String topic, int partition, Errors code) {}

    /// The requested offsets; partitions without a committed offset are included.
    record OffsetsFetched(List<FetchedOffset> partitions) implements GroupResponse {}

    /// @param offset    null if none is committed
    /// @param isPending whether an open transaction may change it
    record FetchedOffset(
            String topic, int partition, @Nullable CommittedOffset offset, boolean isPending) {}

    /// How far the groups of this shard have consumed topics, in the order of the request.
    record PositionsFound(List<FoundPositions> topics) implements GroupResponse {}

    /// @param slowest     the slowest group in each requested partition; empty if no group consumes the topic.
    ///                    Without what is in `shareGroups`
    /// @param shareGroups the requested partitions in which share groups have state, by group. The share
    ///                    coordinators know how far they are
    record FoundPositions(Map<Integer, GroupPosition> slowest, Map<String, Set<Integer>> shareGroups) {}

    /// The description of a classic group.
    ///
    /// @param code         `NONE`, or `GROUP_ID_NOT_FOUND` with the state `Dead`
    /// @param state        Kafka's name
    /// @param protocolType empty for a group that only commits offsets
    /// @param protocol     empty unless the group is stable
    record Described(
            Errors code,
            String group,
            String state,
            String protocolType,
            String protocol,
            int generation,
            String leader,
            List<DescribedMember> members)
            implements GroupResponse {}

    /// @param metadata empty unless the group is stable
    record DescribedMember(
            String memberId,
            @Nullable String instanceId,
            GroupCommand.Client client,
            OpaqueBytes metadata,
            OpaqueBytes assignment) {}

    /// A ConsumerGroupHeartbeat or ShareGroupHeartbeat succeeded.
    ///
    /// @param epoch               for the next heartbeat
    /// @param heartbeatIntervalMs interval until the next heartbeat
    /// @param assignment          all partitions the member may consume; null if unchanged
    record HeartbeatAccepted(
            String memberId,
            int epoch,
            int heartbeatIntervalMs,
            @Nullable PartitionSet assignment) implements GroupResponse {}

    /// The description of a consumer group.
    ///
    /// @param state Kafka's name
    record ConsumersDescribed(
            String group,
            String state,
            int epoch,
            int assignmentEpoch,
            String assignor,
            List<DescribedConsumer> members)
            implements GroupResponse {}

    /// @param held   its current partitions, including those it must revoke
    /// @param target its target assignment
    record DescribedConsumer(ConsumerGroupMember member, PartitionSet held, PartitionSet target) {}

    /// The description of a share group.
    ///
    /// @param state Kafka's name
    record ShareGroupDescribed(
            String group, String state, int epoch, int assignmentEpoch, String assignor, List<ShareGroupMember> members)
            implements GroupResponse {}

    /// The partitions for which a share group has state; none if the group does not exist.
    record ShareStateFound(StatePartitions partitions) implements GroupResponse {}

    /// The result for each topic in which a share group had state.
    record ShareOffsetsDeleted(Map<Uuid, Errors> codes) implements GroupResponse {}

    /// The matching groups of one shard.
    record Listed(List<ListedGroup> groups) implements GroupResponse {}

    /// @param type  Kafka's name
    /// @param state Kafka's name
    record ListedGroup(String group, String protocolType, String state, String type) {}

    /// A StreamsGroupHeartbeat succeeded. A member that leaves gets [Done] instead.
    ///
    /// @param epoch         for the next heartbeat
    /// @param tasks         all that the member may have; null if unchanged
    /// @param missingTopics for the caller to create, with the rights of the member
    record TasksAssigned(
            int epoch,
            StreamsGroupConfig config,
            List<StreamsStatus> statuses,
            @Nullable MemberTasks tasks,
            QueryRoutes routes,
            List<InternalTopic> missingTopics)
            implements GroupResponse {}

    /// Where interactive queries find the state of each partition.
    ///
    /// @param epoch   changes with the routes; 0 if there are none
    /// @param members null if the member knows them
    record QueryRoutes(int epoch, @Nullable List<QueryRoute> members) {}

    /// The input partitions of one member's tasks, by topic.
    record QueryRoute(QueryEndpoint endpoint, Map<String, List<Integer>> active, Map<String, List<Integer>> standby) {}

    /// The description of a streams group.
    ///
    /// @param state Kafka's name
    record StreamsDescribed(
            String state,
            int epoch,
            int assignmentEpoch,
            StreamsTopology topology,
            TopologyLayout layout,
            List<DescribedThread> members)
            implements GroupResponse {}

    /// A member of a streams group, with its target assignment.
    record DescribedThread(StreamsGroupMember member, MemberTasks target) {}
}
