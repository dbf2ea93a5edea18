package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.CallInstead;
import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.RemoveCall;
import io.millrace.sim.scenario.Mutation.Operator.ReplaceCall;
import io.millrace.sim.scenario.Mutation.Operator.ReturnConstant;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import io.millrace.sim.scenario.Mutation.Operator.SetParameter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that [io.millrace.sim.cluster.ClusterSimulation] must detect. Many are bugs that other systems had.
@Tag("nightly")
@Tag("mutations")
class ClusterMutationTest {

    static List<Mutation> clusterMutations() {
        return List.of(
                new Mutation(
                        "commit records that are written but not synced",
                        "R2 R9 R1",
                        "log.Log",
                        "durableEnd",
                        new CallInstead("writtenEnd")),
                new Mutation(
                        "take the logs of restarted replicas for equal",
                        "R7 R9",
                        "metadata.controller.LogPosition",
                        "isAheadOf",
                        new ReturnValue(false)),
                new Mutation(
                        "acknowledge before the sync",
                        "R2 R9 R1",
                        "logdir.commit.CommitWriter",
                        "commit",
                        new RemoveCall("sync")),
                new Mutation(
                        "acknowledge a commit that a loop has not written",
                        "R2 R9 R1",
                        "logdir.commit.WriteAheadLog",
                        "writeFrame",
                        new RemoveCall("flush")),
                new Mutation(
                        "push a partition only once",
                        "L3 L4",
                        "broker.push.Subscription",
                        "next",
                        new RemoveCall("addListener")),
                new Mutation(
                        "report pushed records before they are durable",
                        "R2 R9 R1",
                        "replica.FollowerState",
                        "pollDurableOffset",
                        new ReplaceCall("durableEnd", "endOffset")),
                new Mutation(
                        "do not fetch again when a subscription ends",
                        "L3 L4",
                        "replica.fetch.PushReceiver",
                        "unsubscribe",
                        new RemoveCall("onUnsubscribed")),
                new Mutation(
                        "ignore followers in the high watermark",
                        "R9 R2 R1 R7",
                        "replica.leader.ReplicaProgress",
                        "isRequiredForCommit",
                        new ReturnValue(false)),
                new Mutation(
                        "commit with fewer than min.insync.replicas",
                        "R2 R9",
                        "replica.leader.PartitionLeadership",
                        "hasEnoughInSync",
                        new ReturnValue(true)),
                new Mutation(
                        "accept fetch offsets of another leader epoch",
                        "R8 L4 R9 R2",
                        "replica.leader.PartitionLeadership",
                        "isOfEpoch",
                        new ReturnValue(true)),
                new Mutation(
                        "lead partitions without being their leader",
                        "R8",
                        "replica.leader.PartitionLeadership",
                        "isLocalLeader",
                        new ReturnValue(true)),
                new Mutation(
                        "do not report the diverging epoch to followers",
                        "R4 R3",
                        "replica.PartitionReader",
                        "findDivergence",
                        new EmptyBody()),
                new Mutation(
                        "fetch without the last fetched epoch",
                        "R11 R4 R3",
                        "replica.FollowerState",
                        "lastEpoch",
                        new ReturnValue(-1)),
                new Mutation(
                        "remember only one batch of each producer",
                        "P2 P3",
                        "log.producer.ProducerState",
                        "slot",
                        new SetParameter(0, 1)),
                new Mutation(
                        "lose the producer state on restart",
                        "P2 P3",
                        "log.recovery.LogRecovery",
                        "scanSegment",
                        new RemoveCall("onAppended")),
                new Mutation(
                        "add a replica to the ISR that has not caught up",
                        "R9 R2",
                        "replica.leader.LeaderState",
                        "hasCaughtUp",
                        new ReturnValue(true)),
                new Mutation(
                        "keep a node in the ISR that comes back with another disk",
                        "R9",
                        "metadata.controller.NodeRules",
                        "isDifferent",
                        new ReturnValue(false)),
                new Mutation(
                        "elect leaders on dead nodes",
                        "R8",
                        "metadata.controller.LeaderEligibility",
                        "isLive",
                        new ReturnValue(true)),
                new Mutation(
                        "return uncommitted records",
                        "R5",
                        "replica.Partition",
                        "highWatermark",
                        new CallInstead("logEndOffset")),
                new Mutation(
                        "ignore heartbeats of nodes", "L3 L4", "quorum.NodeSessions", "onHeartbeat", new EmptyBody()),
                new Mutation(
                        "do not reopen a log after its disk was full",
                        "L4 L3",
                        "replica.PartitionLifecycle",
                        "reopen",
                        new EmptyBody()),
                new Mutation(
                        "elect a leader outside the ISR",
                        "R9 R7",
                        "metadata.image.PartitionState",
                        "eligibleLeaders",
                        new CallInstead("replicas")),
                new Mutation(
                        "acknowledge acks=all when only the leader has the records",
                        "R1 R3 R2",
                        "replica.waiting.HighWatermark",
                        "whenDurable",
                        new SetParameter(1, 1)),
                new Mutation(
                        "assume that a follower has all records",
                        "R9 R2",
                        "replica.leader.LeaderState",
                        "onDurable",
                        new SetParameter(2, Long.MAX_VALUE)),
                new Mutation(
                        "start with the log directory of another node",
                        "M6",
                        "log.directory.NodeIdentity",
                        "equals",
                        new ReturnValue(true)),
                new Mutation(
                        "report a log start offset before its checkpoint is synced",
                        "R1",
                        "log.Log",
                        "checkpointedStartOffset",
                        new CallInstead("startOffset")),
                new Mutation(
                        "lose changes of dynamic settings",
                        "M1",
                        "metadata.controller.ConfigChanges",
                        "addChanges",
                        new EmptyBody()),
                new Mutation("never truncate a log", "L3 L4", "log.Log", "truncateTo", new EmptyBody()),
                new Mutation(
                        "delete all committed records on followers",
                        "R9",
                        "rpc.replication.FetchedPartition",
                        "logStartOffset",
                        new CallInstead("highWatermark")),
                new Mutation(
                        "shut down without flushing the logs",
                        "R9",
                        "log.LogLifecycle",
                        "closeWithLogDir",
                        new RemoveCall("flush")),
                new Mutation(
                        "lose the last offset of a compacted batch",
                        "R4",
                        "wire.record.BatchWriter",
                        "buildReplacement",
                        new ReplaceCall("lastOffset", "baseOffset")));
    }

    /// Among them are known bugs of other systems: dirty reads, hanging transactions, and transactions that
    /// include delayed records of the previous one.
    static List<Mutation> transactionMutations() {
        return List.of(
                new Mutation(
                        "return records of open transactions",
                        "T2",
                        "log.producer.UnstableTransactions",
                        "firstUnstable",
                        new ReturnValue(Long.MAX_VALUE)),
                new Mutation(
                        "treat a transaction as ended before its marker is committed",
                        "T2",
                        "log.producer.UnstableTransactions",
                        "firstUnstable",
                        new CallInstead("firstOpen")),
                new Mutation(
                        "lose the aborted transactions", "T2 P4", "log.index.TransactionIndex", "add", new EmptyBody()),
                new Mutation(
                        "keep the epoch when a new producer takes over the transactional id",
                        "T4 P3",
                        "coordinator.txn.ProducerIdentity",
                        "successor",
                        new CallInstead("current")),
                new Mutation(
                        "commit the offsets of an aborted transaction",
                        "T1 G3",
                        "coordinator.group.state.GroupOffsets",
                        "endTransaction",
                        new SetParameter(1, 1)),
                new Mutation(
                        "report every transaction as committed",
                        "T7 P3",
                        "coordinator.txn.TxnState",
                        "complete",
                        new SetParameter(0, 1)),
                new Mutation(
                        "accept offset commits of replaced members",
                        "T8 G2",
                        "coordinator.group.offset.OffsetCommitRules",
                        "check",
                        new ReturnConstant("NONE")),
                new Mutation(
                        "start transactions without the coordinator",
                        "T4 T5 P3",
                        "log.producer.ProducerStateTable",
                        "isInTransaction",
                        new ReturnValue(true)),
                new Mutation(
                        "keep the epoch after a transaction",
                        "T3 P3 T1 T7",
                        "coordinator.txn.ProducerIdentity",
                        "endedWithNewEpoch",
                        new CallInstead("endedWithSameEpoch")),
                new Mutation(
                        "keep a producer id whose epochs are exhausted",
                        "T6 L4",
                        "coordinator.txn.ProducerIdAndEpoch",
                        "isExhausted",
                        new ReturnValue(false)),
                new Mutation(
                        "never tell the group coordinator how a transaction ended",
                        "T5 L4",
                        "request.coordinator.CoordinatorShard",
                        "endTransaction",
                        new RemoveCall("ifPresent")),
                new Mutation(
                        "lose partitions that are added to an open transaction",
                        "T1 L4 T5",
                        "coordinator.txn.TransactionMetadata",
                        "withPartitions",
                        new RemoveCall("addAll")));
    }

    static List<Mutation> groupMutations() {
        return List.of(
                new Mutation(
                        "assign a partition before its previous owner has revoked it",
                        "G1",
                        "coordinator.group.state.ConsumerGroupUpdate",
                        "isFree",
                        new ReturnValue(true)),
                new Mutation(
                        "complete a rebalance before all members have rejoined",
                        "G1",
                        "coordinator.group.classic.ClassicGroupUpdate",
                        "haveAllJoined",
                        new ReturnValue(true)),
                new Mutation(
                        "accept offset commits of an earlier generation",
                        "G2",
                        "coordinator.group.offset.OffsetCommitRules",
                        "isOtherGeneration",
                        new ReturnValue(false)),
                new Mutation(
                        "accept offset commits for revoked partitions",
                        "G2",
                        "coordinator.group.offset.OffsetCommitRules",
                        "heldAll",
                        new ReturnValue(true)),
                new Mutation(
                        "lose all groups when the coordinator changes",
                        "G3 L4",
                        "replica.host.StateMachineHost",
                        "replay",
                        new EmptyBody()),
                new Mutation(
                        "acknowledge offset commits before they are replicated",
                        "G3",
                        "replica.host.StateMachineHost",
                        "logEndOffset",
                        new ReturnValue(0)),
                new Mutation(
                        "never expire the session of a consumer",
                        "G1 L4",
                        "coordinator.group.state.ServerAssignedGroupUpdate",
                        "startSession",
                        new EmptyBody()),
                new Mutation(
                        "never compute another assignment",
                        "L4",
                        "coordinator.group.state.TargetAssignmentRules",
                        "isWithinInterval",
                        new ReturnValue(true)),
                new Mutation(
                        "never send members a new assignment",
                        "L4",
                        "coordinator.group.state.ConsumerGroupMember",
                        "isReconciled",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource({"clusterMutations", "groupMutations", "transactionMutations"})
    void clusterSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.DAYS, mutation);
    }
}
