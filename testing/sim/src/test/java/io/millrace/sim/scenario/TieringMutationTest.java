package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.RemoveCall;
import io.millrace.sim.scenario.Mutation.Operator.ReplaceCall;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import io.millrace.sim.scenario.Mutation.Operator.SetParameter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while all topics are tiered.
@Tag("nightly")
@Tag("mutations")
class TieringMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "upload records that are not committed or decided",
                        "O1",
                        "tiering.lead.Upload",
                        "run",
                        new ReplaceCall("lastStableOffset", "logEndOffset")),
                new Mutation(
                        "delete local segments that are not uploaded",
                        "O3 R6 R1",
                        "log.TierableLog",
                        "firstRetainedOffset",
                        new SetParameter(2, Long.MAX_VALUE)),
                new Mutation(
                        "delete objects that the newest backup names",
                        "O4",
                        "tiering.access.StoreAccess",
                        "mayDelete",
                        new ReturnValue(true)),
                new Mutation(
                        "take every listed object for an orphan",
                        "O4",
                        "tiering.garbage.Evidence",
                        "isNamed",
                        new EmptyBody()),
                new Mutation(
                        "sweep the objects of an upload that still runs",
                        "O2 O4",
                        "tiering.write.ObjectIds",
                        "isBefore",
                        new ReturnValue(true)),
                new Mutation(
                        "serve downloads without verifying them",
                        "O5",
                        "tiering.format.ChunkContent",
                        "verify",
                        new RemoveCall("crc")),
                new Mutation(
                        "serve downloads without their aborted transactions",
                        "O5",
                        "tiering.read.CachedChunk",
                        "slice",
                        new RemoveCall("isReadCommitted")),
                new Mutation(
                        "skip pages in a look-up by time",
                        "O5",
                        "tiering.format.Totals",
                        "maxTimestampMs",
                        new EmptyBody()),
                new Mutation(
                        "lead with other records than the store has",
                        "O2 O5",
                        "replica.PartitionTiers",
                        "differsFromStore",
                        new EmptyBody()),
                new Mutation(
                        "let aborted records replace others in a compaction",
                        "O2 R18",
                        "tiering.compaction.StoreCompaction",
                        "collectKeys",
                        new RemoveCall("test")),
                new Mutation(
                        "count too many bytes for retention",
                        "R1",
                        "tiering.lead.Expiry",
                        "totalBytes",
                        new ReturnValue(1_000_000)),
                new Mutation("never sweep", "O7", "tiering.lead.PartitionLeader", "sweep", new EmptyBody()),
                new Mutation(
                        "keep the objects of deleted topics",
                        "O7",
                        "tiering.lead.DeletedTopics",
                        "tick",
                        new EmptyBody()),
                new Mutation(
                        "copy history to a new replica",
                        "O8",
                        "replica.PartitionTiers",
                        "firstOffsetToCopy",
                        new SetParameter(1, 0)),
                new Mutation(
                        "never evict from the cache",
                        "O9",
                        "tiering.read.ChunkCache",
                        "reserve",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.TIERING, mutation);
    }
}
