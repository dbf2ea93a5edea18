package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.EmptyRange;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.activity.ChildFetches;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The commands of a `GroupStateMachine`.
///
/// Commands with a `token` come from a client; exactly one reply with that token follows, immediately or once
/// other members have joined or synced. The others come from the host, from timers and from background tasks.
public sealed interface GroupCommand
        permits ShareGroupCommand,
                SplitCommand,
                GroupCommand.Rejoin,
                StreamsGroupCommand,
                GroupCommand.Join,
                GroupCommand.Sync,
                GroupCommand.Heartbeat,
                GroupCommand.Leave,
                GroupCommand.CommitOffsets,
                GroupCommand.FetchOffsets,
                GroupCommand.FindPositions,
                GroupCommand.FindCandidates,
                GroupCommand.DeleteOffsets,
                GroupCommand.Describe,
                GroupCommand.ListAll,
                GroupCommand.Delete,
                GroupCommand.TopicDeleted,
                GroupCommand.LogStartsSeen,
                GroupCommand.EmptyRangeFound,
                GroupCommand.Loaded,
                GroupCommand.RefreshMetadata,
                GroupCommand.MetadataChanged,
                GroupCommand.ConsumerGroupHeartbeat,
                GroupCommand.DescribeConsumers,
                GroupCommand.AssignmentComputed,
                GroupCommand.RegexesResolved,
                GroupCommand.RevocationDeadline,
                GroupCommand.SessionTimeout,
                GroupCommand.InitialRebalanceDelayOver,
                GroupCommand.JoinDeadline,
                GroupCommand.SyncDeadline,
                GroupCommand.ExpireOffsets {

    /// Identifies the member that sent a request.
    ///
    /// @param memberId   empty for a member that has no id yet
    /// @param instanceId `group.instance.id` of a static member; null for a dynamic one
    record MemberRef(String memberId, @Nullable String instanceId) {}

    /// Client id and host, for descriptions of the group.
    record Client(String id, String host) {}

    /// A classic member's timeouts and protocols.
    ///
    /// @param sessionTimeoutMs   the member is removed after this time without a heartbeat
    /// @param rebalanceTimeoutMs how long a rebalance waits for the member
    /// @param protocolType       `consumer` for consumers; the same for the whole group
    /// @param protocols          by preference; of several with the same name only the first is kept
    record JoinOptions(
            int sessionTimeoutMs, int rebalanceTimeoutMs, String protocolType, List<AssignmentProtocol> protocols) {

        public JoinOptions {
            var names = new HashSet<String>();
            protocols = protocols.stream()
                    .filter(protocol -> names.add(protocol.name()))
                    .toList();
        }
    }

    /// Details of a JoinGroup request that depend on its version, and a random id.
    ///
    /// @param randomId                   random; part of the member id if a new one is needed
    /// @param requireKnownMemberId       a new dynamic member first gets an id and must repeat its request with it
    ///                                   (KIP-394)
    /// @param supportsSkippingAssignment the client supports `skipAssignment` in a leader's response (KIP-814)
    /// @param reason                     given by the client; may be empty
    record JoinDetails(
            Uuid randomId, boolean requireKnownMemberId, boolean supportsSkippingAssignment, String reason) {}

    /// JoinGroup. Answered by [GroupResponse.Joined] or [GroupResponse.JoinRefused].
    record Join(long token, String group, MemberRef memberRef, Client client, JoinOptions options, JoinDetails details)
            implements GroupCommand {}

    /// SyncGroup: fetches the member's assignment; the leader sends those of all members. Answered by
    /// [GroupResponse.Synced].
    ///
    /// @param protocolType the group's protocol type as the client knows it; null if not sent
    /// @param protocol     the group's protocol as the client knows it; null if not sent
    /// @param assignments  by member id; ignored unless the leader sends them
    record Sync(
            long token,
            String group,
            int generation,
            MemberRef memberRef,
            @Nullable String protocolType,
            @Nullable String protocol,
            Map<String, OpaqueBytes> assignments)
            implements GroupCommand {}

    /// Heartbeat of a classic member. Answered by [GroupResponse.Done].
    record Heartbeat(long token, String group, int generation, MemberRef memberRef) implements GroupCommand {}

    /// LeaveGroup. A member with an instance id alone is removed by an administrator. Answered by
    /// [GroupResponse.Left].
    record Leave(long token, String group, List<MemberRef> members) implements GroupCommand {}

    /// The restore of a topic makes the members drop their positions. Answered like [Leave] if members are
    /// removed; else by [GroupResponse.Done] when they have all dropped them, or by `REBALANCE_IN_PROGRESS`.
    ///
    /// @param topic   the restored topic
    /// @param removed how many members an earlier step has removed
    record Rejoin(long token, String group, Uuid topic, Step step, int removed) implements GroupCommand {

        /// Encoded by position.
        public enum Step {
            BEGIN,
            CHECK,
            FORCE
        }
    }

    /// The offset of one partition in an OffsetCommit request.
    ///
    /// @param metadata null is stored as empty
    record OffsetToCommit(
            String topic,
            Uuid topicId,
            int partition,
            long offset,
            int leaderEpoch,
            @Nullable String metadata) {}

    /// OffsetCommit or TxnOffsetCommit. Answered by [GroupResponse.Committed].
    ///
    /// @param generation        or member epoch; -1 for a client that assigns partitions itself
    /// @param unknownGroupError the error for a generation of an unknown group; depends on the API version
    /// @param retentionMs       retention set by very old clients; -1 for the configured one
    /// @param producer          the offsets take effect when its open transaction is committed; null for at once
    /// @param isReset           an administrator sets the offsets
    record CommitOffsets(
            long token,
            String group,
            int generation,
            MemberRef memberRef,
            List<OffsetToCommit> offsets,
            Errors unknownGroupError,
            long retentionMs,
            @Nullable ProducerIdAndEpoch producer,
            boolean isReset)
            implements GroupCommand {

        /// An application's commit.
        public CommitOffsets(
                long token,
                String group,
                int generation,
                MemberRef memberRef,
                List<OffsetToCommit> offsets,
                Errors unknownGroupError,
                long retentionMs,
                @Nullable ProducerIdAndEpoch producer) {
            this(token, group, generation, memberRef, offsets, unknownGroupError, retentionMs, producer, false);
        }

        /// An application's commit outside of a transaction.
        public CommitOffsets(
                long token,
                String group,
                int generation,
                MemberRef memberRef,
                List<OffsetToCommit> offsets,
                Errors unknownGroupError,
                long retentionMs) {
            this(token, group, generation, memberRef, offsets, unknownGroupError, retentionMs, null);
        }
    }

    /// OffsetFetch. Answered by [GroupResponse.OffsetsFetched].
    ///
    /// @param reader the member that will consume from these offsets; null for an administrator, for example
    /// @param topics null for all offsets of the group
    record FetchOffsets(
            long token,
            String group,
            @Nullable MemberEpoch reader,
            @Nullable List<TopicPartitions> topics) implements GroupCommand {}

    /// A consumer group member and its epoch.
    record MemberEpoch(String memberId, int epoch) {}

    /// How far groups have consumed topics. Answered by [GroupResponse.PositionsFound].
    record FindPositions(long token, List<PositionQuery> queries) implements GroupCommand {}

    /// Asks for the groups to which fetches of new partitions may belong.
    record FindCandidates(long token, ChildFetches fetches) implements GroupCommand {}

    /// @param group null for the slowest of all groups that consume the topic; at most one such query for each topic
    /// @param skipsEmptyRange whether the [EmptyRange] at a committed offset counts as consumed
    record PositionQuery(TopicPartitions topic, @Nullable String group, boolean skipsEmptyRange) {

        public PositionQuery(TopicPartitions topic, @Nullable String group) {
            this(topic, group, false);
        }
    }

    /// OffsetDelete. Answered by [GroupResponse.OffsetsDeleted].
    record DeleteOffsets(long token, String group, List<TopicPartitions> topics) implements GroupCommand {}

    /// DescribeGroups, for one group. Answered by [GroupResponse.Described].
    record Describe(long token, String group) implements GroupCommand {}

    /// ListGroups. Answered by [GroupResponse.Listed].
    ///
    /// @param states names of states in any case; empty for all
    /// @param types  names of group types in any case; empty for all
    ///
    /// @param topic only the groups that subscribe to it, or have offsets in it; empty for all
    record ListAll(long token, Set<String> states, Set<String> types, String topic) implements GroupCommand {

        /// Among the types: the applications of Kafka Streams that read the topic, with either protocol.
        public static final String STREAMS_READERS = "streams readers";

        public ListAll(long token, Set<String> states, Set<String> types) {
            this(token, states, types, "");
        }
    }

    /// DeleteGroups, for one group without members; also deletes its offsets. Answered by [GroupResponse.Done].
    record Delete(long token, String group) implements GroupCommand {}

    /// A topic was deleted: deletes all its committed offsets.
    record TopicDeleted(String topic, Uuid topicId) implements GroupCommand {}

    /// Where logs began a moment ago, so that a group counts the records that it has lost. Answered by
    /// [GroupResponse.Done].
    ///
    /// @param wallMs the time on the wall clock
    record LogStartsSeen(long token, String group, List<LogStart> starts, long wallMs) implements GroupCommand {}

    /// @param deletedOnRequest the offsets that are known to be deleted by DeleteRecords
    record LogStart(String topic, int partition, long offset, OffsetRange deletedOnRequest) {}

    /// A scan has found nothing to read ahead of a group's offset. Answered by [GroupResponse.Done].
    ///
    /// @param committed the offset for which the scan has begun
    record EmptyRangeFound(
            long token, String group, String topic, PartitionId partition, long committed, EmptyRange range)
            implements GroupCommand {}

    /// The log has been replayed: starts timers. It writes no durable records, so it can run before the log is
    /// writable.
    record Loaded(ClusterView cluster) implements GroupCommand {}

    /// Re-evaluates all subscriptions, because cluster changes were not tracked for a while.
    record RefreshMetadata() implements GroupCommand {}

    /// The cluster metadata changed.
    ///
    /// @param topics names of topics that were created, deleted or changed
    /// @param grown  those of them that have grown in key order, with their previous numbers of partitions
    record MetadataChanged(ClusterView cluster, Set<String> topics, Map<String, Integer> grown)
            implements GroupCommand {

        public MetadataChanged(ClusterView cluster, Set<String> topics) {
            this(cluster, topics, Map.of());
        }
    }

    /// ConsumerGroupHeartbeat (KIP-848). Answered by [GroupResponse.HeartbeatAccepted].
    ///
    /// @param epoch      the member epoch of the last response; or one of the constants in [ConsumerGroupMember]
    /// @param connection on which it arrived; later connections have higher numbers
    record ConsumerGroupHeartbeat(
            long token,
            String group,
            MemberRef memberRef,
            int epoch,
            long connection,
            Client client,
            MemberUpdate memberUpdate)
            implements GroupCommand {}

    /// The metadata in a ConsumerGroupHeartbeat; null, or -1, for unchanged fields.
    ///
    /// @param topics subscribed by name
    /// @param regex  regular expression for more topics; empty for none
    /// @param owned  partitions the member owns
    record MemberUpdate(
            @Nullable String rack,
            int rebalanceTimeoutMs,
            @Nullable Set<String> topics,
            @Nullable String regex,
            @Nullable String assignor,
            @Nullable PartitionSet owned) {

        /// Whether it contains anything other than owned partitions.
        public boolean hasMetadata() {
            return rack != null || rebalanceTimeoutMs != -1 || topics != null || regex != null || assignor != null;
        }

        /// Whether it is a full request, as clients send it to join or after a lost response.
        public boolean isFull() {
            return rebalanceTimeoutMs != -1 && (topics != null || regex != null) && owned != null;
        }
    }

    /// ConsumerGroupDescribe, for one group. Answered by [GroupResponse.ConsumersDescribed].
    record DescribeConsumers(long token, String group) implements GroupCommand {}

    /// A background task has computed an assignment.
    record AssignmentComputed(GroupTask.ComputeAssignment task, Map<String, PartitionSet> targets)
            implements GroupCommand {}

    /// A background task has resolved regular expressions.
    record RegexesResolved(String group, Map<String, ConsumerGroupMember.ResolvedRegex> resolvedRegexes)
            implements GroupCommand {}

    /// The member's rebalance timeout for revoking partitions in `epoch` has expired.
    record RevocationDeadline(String group, String memberId, int epoch) implements GroupCommand {}

    /// A member's session timed out.
    record SessionTimeout(String group, String memberId) implements GroupCommand {}

    /// The initial rebalance delay of an empty group is over.
    ///
    /// @param waitedMs    length of this delay
    /// @param remainingMs by how much it may still be extended
    record InitialRebalanceDelayOver(String group, int waitedMs, int remainingMs) implements GroupCommand {}

    /// The rebalance timeout for rejoining has expired.
    record JoinDeadline(String group) implements GroupCommand {}

    /// The rebalance timeout for SyncGroup requests in `generation` has expired.
    record SyncDeadline(String group, int generation) implements GroupCommand {}

    /// Checks a limited number of groups for expired offsets.
    ///
    /// @param groups    ids of all groups in this scan; null to begin one
    /// @param nextIndex index of the next group to check
    record ExpireOffsets(@Nullable List<String> groups, int nextIndex) implements GroupCommand {}
}
