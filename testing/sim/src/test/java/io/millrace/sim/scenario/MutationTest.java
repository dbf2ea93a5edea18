package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.CallInstead;
import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.RemoveCall;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import io.millrace.sim.scenario.Mutation.Operator.SetParameter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the scenarios themselves: they must detect every one of these mutations of the product.
@Tag("nightly")
@Tag("mutations")
class MutationTest {

    static List<Mutation> crashMutations() {
        return List.of(
                new Mutation(
                        "acknowledge records that are written but not synced",
                        "R2 R1",
                        "log.Log",
                        "durableEnd",
                        new CallInstead("writtenEnd")),
                new Mutation(
                        "acknowledge before the sync",
                        "R1",
                        "logdir.commit.CommitWriter",
                        "commit",
                        new RemoveCall("sync")),
                new Mutation(
                        "do not sync segments that are not in the write-ahead log",
                        "R1 R13",
                        "logdir.commit.SegmentSync",
                        "syncBatches",
                        new EmptyBody()),
                new Mutation(
                        "do not sync the directory of new segments",
                        "R1 R13",
                        "logdir.commit.SegmentSync",
                        "syncBatches",
                        new RemoveCall("syncDirectory")),
                new Mutation(
                        "reuse the write-ahead log before the segments are synced",
                        "R1 R13",
                        "logdir.commit.WalReclaimer",
                        "syncNext",
                        new RemoveCall("syncFiles")),
                new Mutation("continue after a failed sync", "R15", "disk.LogDirHealth", "fail", new EmptyBody()),
                new Mutation(
                        "accept batches with a wrong checksum",
                        "R13 R3",
                        "log.segment.BatchCursor",
                        "crcMatches",
                        new ReturnValue(true)),
                new Mutation(
                        "accept write-ahead log frames with a wrong checksum",
                        "R1 R3",
                        "logdir.commit.WalFrame",
                        "isValid",
                        new ReturnValue(true)),
                new Mutation(
                        "do not truncate the torn tail",
                        "R13 R3",
                        "log.segment.SegmentFileSet",
                        "truncateTo",
                        new EmptyBody()),
                new Mutation(
                        "do not record a truncation in the write-ahead log",
                        "R3 R13",
                        "log.LogTruncation",
                        "removeFrom",
                        new RemoveCall("beforeTruncation")),
                new Mutation(
                        "keep the recovery point after the truncated end",
                        "R3 R13",
                        "log.BackgroundSync",
                        "prepareTruncation",
                        new EmptyBody()),
                new Mutation(
                        "do not record truncated and deleted logs in the write-ahead log",
                        "R3 R13",
                        "logdir.commit.LogCommitState",
                        "hasWalEntries",
                        new ReturnValue(false)),
                new Mutation(
                        "apply the write-ahead log to another topic",
                        "R12 R1",
                        "logdir.commit.WalReplay",
                        "isNeeded",
                        new ReturnValue(true)),
                new Mutation(
                        "do not sync the segments that the write-ahead log restored",
                        "R1 R13",
                        "logdir.commit.WalReplay",
                        "syncChangedSegments",
                        new EmptyBody()),
                new Mutation(
                        "keep the leader epochs of truncated records",
                        "R4",
                        "log.EpochHistory",
                        "truncateFromEnd",
                        new EmptyBody()),
                new Mutation(
                        "do not rebuild leader epochs when the start offset was lost",
                        "R4",
                        "log.recovery.EpochRecovery",
                        "rebuildEarlier",
                        new EmptyBody()),
                new Mutation(
                        "keep the producer state of truncated records",
                        "P2 P1",
                        "log.SegmentTruncation",
                        "reloadProducers",
                        new EmptyBody()),
                new Mutation(
                        "keep producer snapshots that are ahead of the log",
                        "P2",
                        "log.producer.ProducerSnapshots",
                        "deleteAfter",
                        new EmptyBody()),
                new Mutation(
                        "write checkpoints before the files are synced",
                        "R1 R13 R3",
                        "log.BackgroundSync",
                        "sync",
                        new EmptyBody()),
                new Mutation(
                        "replace a small file before it is synced",
                        "R1",
                        "disk.AtomicTextFile",
                        "replace",
                        new RemoveCall("sync")),
                new Mutation(
                        "do not sync the directory after a rename",
                        "R12 R13",
                        "disk.AtomicTextFile",
                        "replace",
                        new RemoveCall("syncDirectory")),
                new Mutation(
                        "apply the checkpoints of a deleted topic to a new one of the same name",
                        "R12 R13",
                        "logdir.OffsetCheckpoints",
                        "removeAndWrite",
                        new EmptyBody()),
                new Mutation(
                        "do not sync the parent of a new log directory",
                        "M5",
                        "log.directory.LockedLogDir",
                        "createDirectories",
                        new RemoveCall("syncDirectory")),
                new Mutation(
                        "keep the segments after a gap",
                        "R3 R1",
                        "log.recovery.LogRecovery",
                        "deleteAfter",
                        new EmptyBody()),
                new Mutation("leave files open", "X5", "log.Segments", "closeFiles", new EmptyBody()));
    }

    static List<Mutation> retryMutations() {
        return List.of(
                new Mutation(
                        "acknowledge a duplicate batch before its original is durable",
                        "R1",
                        "replica.PartitionAppender",
                        "awaitOriginal",
                        new RemoveCall("acks")),
                new Mutation(
                        "acknowledge a new batch before it is durable",
                        "R1",
                        "replica.Partition",
                        "append",
                        new SetParameter(1, 0)));
    }

    static List<Mutation> compactionMutations() {
        return List.of(
                new Mutation(
                        "lose the aborted transactions",
                        "T2",
                        "log.recovery.TransactionRecovery",
                        "loadAborted",
                        new EmptyBody()),
                new Mutation(
                        "treat an uncommitted transaction marker as committed",
                        "T2",
                        "log.recovery.TransactionRecovery",
                        "restoreUncommitted",
                        new EmptyBody()),
                new Mutation(
                        "keep the aborted transactions of truncated records",
                        "T2 R1",
                        "log.index.TransactionIndex",
                        "truncateTo",
                        new EmptyBody()),
                new Mutation(
                        "do not copy the aborted transactions of merged segments",
                        "T2 R1",
                        "log.index.TransactionIndex",
                        "publishReplacement",
                        new EmptyBody()),
                new Mutation(
                        "compact records after the last stable offset",
                        "R18",
                        "log.CleanableLog",
                        "cleanableEnd",
                        new SetParameter(0, Long.MAX_VALUE)),
                new Mutation(
                        "swap in a segment that is not synced",
                        "R18 R1",
                        "log.compaction.CleanedSegment",
                        "finish",
                        new RemoveCall("sync")),
                new Mutation(
                        "swap in an incomplete segment", "R18 R1", "log.Cleaner", "rewrite", new RemoveCall("finish")),
                new Mutation(
                        "do not complete an interrupted segment swap",
                        "R18",
                        "log.recovery.SwapRecovery",
                        "run",
                        new EmptyBody()),
                new Mutation(
                        "discard a compacted segment whose originals are deleted",
                        "R18 R1",
                        "log.recovery.SwapRecovery",
                        "isRedundant",
                        new ReturnValue(true)),
                new Mutation(
                        "treat an older marker as the end of a transaction",
                        "R18",
                        "log.compaction.MarkerLookahead",
                        "removeUpTo",
                        new EmptyBody()),
                new Mutation(
                        "remove the last batch of a segment",
                        "R18 R1",
                        "log.compaction.CleaningRules",
                        "mustKeepBatch",
                        new ReturnValue(false)));
    }

    static List<Mutation> replicationMutations() {
        return List.of(
                new Mutation(
                        "commit records that are written but not synced",
                        "R2 R9 R1",
                        "log.Log",
                        "durableEnd",
                        new CallInstead("writtenEnd")),
                new Mutation(
                        "assume that a follower has all records",
                        "R2 R9",
                        "replica.leader.LeaderState",
                        "onDurable",
                        new SetParameter(2, Long.MAX_VALUE)),
                new Mutation(
                        "ignore followers in the high watermark",
                        "R1 R9",
                        "replica.leader.ReplicaProgress",
                        "isRequiredForCommit",
                        new ReturnValue(false)),
                new Mutation(
                        "ignore replicas with a pending ISR change in the high watermark",
                        "R9 R2 R1",
                        "replica.leader.ReplicaProgress",
                        "onAdditionRequested",
                        new EmptyBody()),
                new Mutation(
                        "commit with fewer than min.insync.replicas",
                        "R5 R9",
                        "replica.leader.PartitionLeadership",
                        "hasEnoughInSync",
                        new ReturnValue(true)),
                new Mutation(
                        "accept fetch offsets of another leader epoch",
                        "R8 L3",
                        "replica.leader.PartitionLeadership",
                        "isOfEpoch",
                        new ReturnValue(true)),
                new Mutation(
                        "resume the leadership of a previous process",
                        "R8 R3",
                        "replica.leader.PartitionLeadership",
                        "isOfEarlierIncarnation",
                        new ReturnValue(false)),
                new Mutation(
                        "do not report the diverging epoch to followers",
                        "R4 R3",
                        "replica.PartitionReader",
                        "findDivergence",
                        new EmptyBody()),
                new Mutation(
                        "fetch without the last fetched epoch",
                        "R11 R3",
                        "log.EpochHistory",
                        "epochOf",
                        new ReturnValue(-1)),
                new Mutation(
                        "report a high watermark before the leader epoch has started",
                        "R5",
                        "replica.CommitProgress",
                        "hasReachedEpochStart",
                        new ReturnValue(true)),
                new Mutation(
                        "append fetched batches with a wrong checksum",
                        "R14 R3",
                        "replica.FollowerState",
                        "invalidReason",
                        new EmptyBody()),
                new Mutation(
                        "do not report the durable offset again after a reconnect",
                        "L3",
                        "replica.FollowerState",
                        "resetReported",
                        new EmptyBody()),
                new Mutation(
                        "do not repair corrupt records",
                        "L3",
                        "replica.Partition",
                        "hasCorruptRecords",
                        new ReturnValue(false)),
                new Mutation(
                        "restore a corrupt replica before it has left the ISR",
                        "R9 L3",
                        "replica.CorruptReplicas",
                        "isExcluded",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("replicationMutations")
    void replicationScenarioDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.REPLICATION, mutation);
    }

    @ParameterizedTest
    @MethodSource("crashMutations")
    void crashScenarioDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.CRASHES, mutation);
    }

    @ParameterizedTest
    @MethodSource("retryMutations")
    void retryScenarioDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.RETRIES, mutation);
    }

    @ParameterizedTest
    @MethodSource("compactionMutations")
    void compactionScenarioDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.COMPACTIONS, mutation);
    }
}
