package io.millrace.tiering.lead;

import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.garbage.Retirements;
import io.millrace.tiering.garbage.Verdict;
import io.millrace.tiering.write.WriteContext;
import java.util.stream.LongStream;

/// Acts on the [Inventory] of a partition.
///
/// Invariant: nothing becomes garbage while the partition has missing objects or unknown records. An orphan may then
/// be the last copy of its records.
final class OrphanSweep {

    private OrphanSweep() {}

    /// @return whether there is nothing to do until the next regular sweep
    static Task<Boolean> run(WriteContext context, PartitionId partition, Inventory inventory) {
        var access = context.access();
        var holds = access.holds();
        var missing = new Hold(Hold.Reason.MISSING, partition);
        if (!inventory.isComplete()) return holds.place(missing, access).map(_ -> false);
        return holds.release(missing, access)
                .then(_ -> inventory.hasUnknownRecords() || holds.has(Hold.Reason.UNKNOWN, partition)
                        ? holds.place(new Hold(Hold.Reason.UNKNOWN, partition), access)
                                .map(_ -> false)
                        : collect(context, partition, inventory));
    }

    private static Task<Boolean> collect(WriteContext context, PartitionId partition, Inventory inventory) {
        var access = context.access();
        var evidence = inventory.evidence();
        // the retirements stay as they are, so that no wait begins again
        if (evidence.isHeld()) return Task.of(false);
        var retired = LongStream.builder();
        inventory.unnamed().forEach((entry, writer) -> {
            if (Verdict.ofSweep(entry.key(), writer, evidence, access.committedMs()) instanceof Verdict.Wait)
                retired.add(Inventory.idOf(entry).nonce());
        });
        var updated = Retirements.update(access, ObjectKeys.prefix(partition), retired.build());
        return updated.map(evidence::with).map(complete -> {
            inventory.unnamed().forEach((entry, writer) -> {
                if (Verdict.ofSweep(entry.key(), writer, complete, access.committedMs()) instanceof Verdict.Delete)
                    context.garbage().add(entry.key());
            });
            return !context.garbage().isFull();
        });
    }
}
