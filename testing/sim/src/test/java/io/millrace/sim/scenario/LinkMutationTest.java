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

/// Mutations of links that the simulation of two clusters must detect.
@Tag("nightly")
@Tag("mutations")
class LinkMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "let producers append to a mirror",
                        "K1 K3 K5",
                        "replica.WriteMode",
                        "hasCopyEnded",
                        new ReturnValue(true)),
                new Mutation(
                        "promote without fencing the source",
                        "K7",
                        "replica.MirrorGate",
                        "fenceRefusal",
                        new EmptyBody()),
                new Mutation(
                        "promote before the mirrors have all records",
                        "K7",
                        "link.cutover.Promotion",
                        "shortfall",
                        new EmptyBody()),
                new Mutation(
                        "leave transactions open at a failover",
                        "K9 L3 K8",
                        "replica.MirrorLog",
                        "openTransactions",
                        new RemoveCall("hasOpenTransactions")),
                new Mutation(
                        "truncate without saving the records",
                        "K8",
                        "metadata.image.MirrorPartition$Fork",
                        "affects",
                        new ReturnValue(false)),
                new Mutation(
                        "save only the end of a transaction that a failover has cut",
                        "K8",
                        "metadata.image.MirrorPartition$Fork",
                        "firstAffectedOffset",
                        new CallInstead("offset")),
                new Mutation(
                        "reverse without truncating",
                        "K9",
                        "replica.MirrorLog",
                        "pendingTruncation",
                        new ReturnValue(-1)),
                new Mutation(
                        "copy on although tombstones may be gone",
                        "K1 K9 K8",
                        "link.mirror.CopiedLog",
                        "mayBePurged",
                        new ReturnValue(false)),
                new Mutation(
                        "replace a local commit by a copied offset",
                        "K4",
                        "coordinator.group.offset.CopiedOffsetRules",
                        "hasOwnOffset",
                        new ReturnValue(false)),
                new Mutation(
                        "copy offsets beyond the records",
                        "K4",
                        "link.cluster.GroupOffset",
                        "in",
                        new SetParameter(1, Long.MAX_VALUE)),
                new Mutation(
                        "report the last lag while the source is silent",
                        "K6",
                        "link.mirror.LagTracker",
                        "lag",
                        new SetParameter(2, 0)),
                new Mutation(
                        "take a recreated topic for its predecessor",
                        "K5",
                        "metadata.image.Mirror$Origin",
                        "mayHaveId",
                        new ReturnValue(true)),
                new Mutation(
                        "start a group that has members at the source",
                        "K10",
                        "link.cluster.GroupRequests",
                        "isActive",
                        new ReturnValue(false)),
                new Mutation(
                        "create a topic here while the link forwards",
                        "K11",
                        "link.sync.ForwardedCreation",
                        "forwards",
                        new RemoveCall("matches")),
                new Mutation(
                        "apply the start time to later topics and partitions",
                        "K11",
                        "metadata.image.Link",
                        "startOffset",
                        new ReturnValue(Long.MAX_VALUE)),
                new Mutation(
                        "stay idle after a pause",
                        "K4 K9 K11",
                        "link.duty.LinkDuties",
                        "onMetadataUpdate",
                        new RemoveCall("isPaused")),
                new Mutation("leave the log start behind", "K9", "replica.MirrorLog", "advanceStart", new EmptyBody()),
                new Mutation(
                        "copy batches of the partition's own leader epoch",
                        "K9 K3 X5",
                        "link.mirror.LedMirror",
                        "ensureEpochAbove",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.LINKS, mutation);
    }
}
