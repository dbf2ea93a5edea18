package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.util.List;

/// A point from which the cluster goes on with stored metadata. Another history may have gone on from there
/// before. [io.millrace.metadata.history.History] reads forks, and [io.millrace.metadata.history.Forks] makes
/// them.
///
/// @param id     differs between the forks of one parent
/// @param number how many forks came before
/// @param parent the id of the previous fork, or [#NO_ID]
/// @param index  of the last metadata of the parent that this history has
public record Fork(long id, int number, long parent, long index, Cause cause, Skip skip) {

    /// No fork has this id.
    public static final long NO_ID = 0;

    /// The metadata stores the positions, so new causes are added at the end.
    public enum Cause {
        /// The cluster was created, or upgraded to [ClusterLevel#RECORDED_HISTORY].
        BEGINNING,
        /// All voters have started after an outage. Nothing shows whether their disks are from snapshots.
        RESTART,
        /// The cluster has started without a node that may have more.
        PARTIAL_START,
        /// A restart from older disks, as a node or a backup has shown afterwards.
        ROLLBACK,
        /// The quorum was recovered from its survivors.
        RECOVERY,
        /// A backup was restored.
        RESTORE;

        /// Whether there is evidence that confirmed changes or records may be lost.
        public boolean isLossy() {
            return this != BEGINNING && this != RESTART;
        }
    }

    /// The leader epochs and producer ids that a fork leaves to other histories.
    ///
    /// @param wallMs          up to when they may have run
    /// @param baseEpoch       where the gap in the leader epochs begins
    /// @param firstProducerId lower ids are from before the fork
    public record Skip(long wallMs, int baseEpoch, int epochGap, long firstProducerId) {

        /// No skip goes beyond this epoch: links refuse epochs of more than 30 bits.
        public static final int MAX_EPOCH = 1_000_000_000;

        /// So many epochs since the base count as a part of the gap.
        public static final int ORDINARY_EPOCHS = 1_000;

        /// Every partition that existed at the fork has at least this leader epoch.
        public int minEpoch() {
            return baseEpoch + epochGap;
        }

        /// Whether a partition may have made this skip between two of its epochs.
        public boolean mayBeBetween(int epoch, int laterEpoch) {
            return epoch < minEpoch() ? laterEpoch >= minEpoch() : epochGap > 0 && laterEpoch - epoch >= epochGap;
        }

        /// Elections do not add to the result, so it does not depend on how many of them a snapshot lacks. A
        /// partition that is far ahead of the others, such as a mirror, skips the whole gap.
        PartitionState applyTo(PartitionState state) {
            int epoch = state.leaderEpoch();
            int next = epoch - baseEpoch > Math.min(epochGap, ORDINARY_EPOCHS) ? epoch + epochGap : minEpoch();
            if (next == epoch || epoch > MAX_EPOCH - epochGap) return state;
            // a disk that returns with the last complete replica is recognised by the partition epoch
            boolean isLost = state.inSync().isEmpty() && state.eligibleLeaders().isEmpty();
            var skipped = isLost ? state.withEpochs(next, state.partitionEpoch()) : state.inEpoch(next);
            return state.awaitsLeaderAfterRecovery() ? skipped.asUnclean(ClusterLevel.RECORDED_HISTORY) : skipped;
        }
    }

    void write(FieldWriter out) {
        out.number(id);
        out.number(number);
        out.number(parent);
        out.number(index);
        out.choice(cause, List.of(Cause.values()));
        out.number(skip.wallMs);
        out.number(skip.baseEpoch);
        out.number(skip.epochGap);
        out.number(skip.firstProducerId);
    }

    static Fork read(FieldReader in) {
        return new Fork(
                in.longNumber(),
                in.number(),
                in.longNumber(),
                in.longNumber(),
                in.choice(List.of(Cause.values())),
                new Skip(in.longNumber(), in.number(), in.number(), in.longNumber()));
    }
}
