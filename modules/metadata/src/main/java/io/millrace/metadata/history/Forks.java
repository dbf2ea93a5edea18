package io.millrace.metadata.history;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.Fork.Cause;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.Forked;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.model.record.ProducerIdRanges;
import java.util.ArrayList;
import java.util.List;

/// The records with which a history forks.
///
/// Invariant: of two forks from the same metadata, the later skips further. For that, the first leader epoch and the
/// first producer id advance with the wall clock, faster than a cluster uses them. So nothing that a running client
/// remembers is issued again or goes back, even if all disks do.
public final class Forks {

    /// 2026-01-01. An earlier wall clock is wrong.
    public static final long ORIGIN_MS = 1_767_225_600_000L;

    private static final int MS_PER_EPOCH = 500;
    private static final int PRODUCER_IDS_PER_EPOCH = 5_000;

    /// If the clock has gone back, the id of the fork chooses a gap of once to twice this size.
    private static final long GAP_WITHOUT_CLOCK = 10_000;

    /// Five years. At the full rate, four years reach the limit of a gap, which then no longer orders forks.
    private static final long MAX_PLAUSIBLE_MS = 5 * 365 * 86_400_000L;

    private static final int IMPLAUSIBLE_MS_PER_EPOCH = 600_000;
    private static final int MAX_IMPLAUSIBLE_GAP = 10_000_000;

    private Forks() {}

    /// The first fork of a cluster. It keeps what the guesses say about the time before.
    public static Forked first(ClusterImage image, long nowMs) {
        int highest = highestEpoch(image);
        boolean isRestored = new GuessedHistory(image).isRestoredBetween(0, highest);
        var skip = new Fork.Skip(nowMs, isRestored ? highest : 0, 0, nextOwnId(image));
        var cause = isRestored ? Cause.RESTORE : Cause.BEGINNING;
        return new Forked(new Fork(id(Fork.NO_ID, nowMs), 0, Fork.NO_ID, image.index(), cause, skip));
    }

    /// What the first controller after a full outage commits before anything else.
    ///
    /// @param cause  a restart or a partial start
    /// @param random differs from that of any other start
    public static List<MetadataRecord> afterOutage(ClusterImage image, Cause cause, long random, long nowMs) {
        var last = RecordedHistory.lastFork(image).skip();
        int base = last.minEpoch();
        long wanted = gapBetween(last.wallMs(), nowMs, random);
        // the logs of absent nodes depend on this skip, so it does not rely on the clock alone
        if (cause.isLossy())
            wanted += EpochGaps.PARTIAL_START
                    + Math.clamp((long) highestEpoch(image) - base, 0, Fork.Skip.ORDINARY_EPOCHS);
        // every fork leaves epochs for later forks
        int gap = Math.clamp((Fork.Skip.MAX_EPOCH - base) / 4, 0, Math.clamp(wanted, 0, Integer.MAX_VALUE));
        long idGap = (long) gap * PRODUCER_IDS_PER_EPOCH;
        long firstId = last.firstProducerId() + idGap;
        if (firstId <= nextOwnId(image)) firstId = nextOwnId(image) + idGap + 1;
        // after a start in 1970, the next fork would skip decades
        long wallMs = nowMs < ORIGIN_MS ? Math.max(nowMs, last.wallMs()) : nowMs;
        var records = new ArrayList<MetadataRecord>();
        long usedIds = image.properties().nextProducerId();
        if (usedIds > 0 && ProducerIdRanges.isShared(usedIds)) records.add(new SharedProducerIdsUsed(usedIds));
        records.add(new ProducerIdsAllocated(ProducerIdsAllocated.NO_NODE, firstId));
        records.add(child(image, random, cause, new Fork.Skip(wallMs, base, gap, firstId)));
        return records;
    }

    private static long gapBetween(long lastMs, long nowMs, long random) {
        if (nowMs < lastMs) return GAP_WITHOUT_CLOCK + Math.floorMod(random, GAP_WITHOUT_CLOCK);
        if (nowMs - lastMs > MAX_PLAUSIBLE_MS) return gapForImplausibleTime(nowMs - lastMs);
        return nowMs / MS_PER_EPOCH - lastMs / MS_PER_EPOCH;
    }

    /// How far to skip for a time so long that the clock is probably wrong. The gap still grows with the time.
    public static int gapForImplausibleTime(long elapsedMs) {
        return Math.clamp(elapsedMs / IMPLAUSIBLE_MS_PER_EPOCH, 0, MAX_IMPLAUSIBLE_GAP);
    }

    /// Adds the fork to the metadata of a restore or a recovery, unless its feature level has no forks. The time since
    /// the last fork is skipped when the new quorum starts.
    ///
    /// @param next   made of `parent`
    /// @param random differs from that of any other restore or recovery of `parent`
    public static ClusterImage addTo(ClusterImage next, ClusterImage parent, Cause cause, long random) {
        if (!History.isRecorded(parent)) return next;
        var last = RecordedHistory.lastFork(parent).skip();
        var skip = new Fork.Skip(last.wallMs(), Math.max(last.minEpoch(), highestEpoch(next)), 0, nextOwnId(next));
        return next.after(List.of(child(parent, random, cause, skip)), next.index());
    }

    /// The first leader epoch of a restored partition whose backup and objects have none above `highestEpoch`.
    public static int epochAfterRestore(int highestEpoch) {
        return Math.addExact(highestEpoch, EpochGaps.RESTORE);
    }

    /// Corrects the cause of the last fork if that has looked like an ordinary restart.
    public static List<MetadataRecord> markLossy(ClusterImage image, Cause cause) {
        if (!History.isRecorded(image)) return List.of();
        var last = RecordedHistory.lastFork(image);
        if (last.cause().isLossy()) return List.of();
        return List.of(new Forked(new Fork(last.id(), last.number(), last.parent(), last.index(), cause, last.skip())));
    }

    private static Forked child(ClusterImage parent, long random, Cause cause, Fork.Skip skip) {
        var last = RecordedHistory.lastFork(parent);
        return new Forked(new Fork(id(last.id(), random), last.number() + 1, last.id(), parent.index(), cause, skip));
    }

    /// Odd, and so never [Fork#NO_ID].
    private static long id(long parent, long random) {
        return (parent * 31 + random) * 2 + 1;
    }

    private static long nextOwnId(ClusterImage image) {
        return ProducerIdRanges.inOwnRange(image.clusterId(), image.properties().nextProducerId());
    }

    private static int highestEpoch(ClusterImage image) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToInt(state -> Math.min(state.leaderEpoch(), Fork.Skip.MAX_EPOCH))
                .max()
                .orElse(0);
    }
}
