package io.millrace.broker.group;

import io.millrace.broker.group.RecordSearch.Result;
import io.millrace.broker.group.RecordSearch.Stop;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.model.EmptyRange;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import org.jspecify.annotations.Nullable;

/// Where the records begin that a consumer group has yet to read in one partition, and from where a scan
/// has to go on to find that out. Used on the loop that coordinates the group.
final class UnreadPosition {
    static final long NO_SCAN = -1;

    /// A group that moves its offset in so many rounds in a row is not scanned: the result would be outdated.
    private static final int BUSY_ROUNDS = 2;

    /// For so many rounds after a scan has reached the end, later offsets are taken to be empty too.
    private static final int AT_END_ROUNDS = 2;

    private final PartitionId partition;
    private final boolean isOfView;
    private CommittedOffset stored;
    private OffsetRange log = OffsetRange.EMPTY;
    private boolean hasMembers;
    private boolean hasMoved;
    private int movingRounds;

    /// Whether the offset was seen where no record was. A group that commits the offset of its last record does so
    /// at most with its first commit.
    private boolean commitsNextOffset;

    /// Of the last scan for this offset.
    private @Nullable Result result;

    private int roundsSinceScan;

    /// Whether a scan has found a second record, after the record at the committed offset.
    private boolean hasSecondRecord;

    /// @param partition of a topic or of a view
    UnreadPosition(PartitionId partition, boolean isOfView, CommittedOffset stored) {
        this.partition = partition;
        this.isOfView = isOfView;
        this.stored = stored;
    }

    PartitionId partition() {
        return partition;
    }

    CommittedOffset stored() {
        return stored;
    }

    /// Called in each round.
    void onStored(CommittedOffset latest, boolean hasMembers) {
        boolean isMoved = latest.offset() != stored.offset();
        movingRounds = isMoved ? movingRounds + 1 : 0;
        if (isMoved) {
            commitsNextOffset &= hasMoved;
            hasMoved = true;
            hasSecondRecord = false;
            result = null;
        }
        roundsSinceScan++;
        stored = latest;
        this.hasMembers = hasMembers;
    }

    /// @param bounds from the start of the log to the high watermark
    void onMeasured(OffsetRange bounds) {
        log = bounds;
        commitsNextOffset |= stored.offset() == log.end() || stored.empty().skip(stored.offset()) > stored.offset();
    }

    /// The first offset that may have a record for the group; at least the end of the log if there is none.
    long next() {
        boolean isAtEnd = result != null && result.stop() == Stop.END && roundsSinceScan <= AT_END_ROUNDS;
        return isAtEnd ? log.end() : Math.max(stored.firstUnread(), log.first());
    }

    /// Of the batch at [#next]; -1 if it is unknown.
    long timestampMs() {
        return result != null && result.offset() == next() ? result.timestampMs() : -1;
    }

    /// Where the next scan has to begin, or [#NO_SCAN].
    long scanStart() {
        long first = stored.firstUnread();
        if (first < 0 || movingRounds >= BUSY_ROUNDS) return NO_SCAN;
        // The members of a view go on after a loss, but may not commit for weeks. The loss must be counted
        // first.
        if (first < log.first())
            return isOfView && hasMembers && stored.deleted().logStart() == log.first() ? log.first() : NO_SCAN;
        if (result == null || result.stop() != Stop.RECORD || result.offset() != first)
            return first < log.end() ? first : NO_SCAN;
        return mayBeProcessed(result) ? first + 1 : NO_SCAN;
    }

    /// Whether the group seems to commit the offset of its last record: its members stay at a record that they
    /// could have had when they committed. That is a guess, so it neither skips nor deletes the record.
    private boolean mayBeProcessed(Result record) {
        return hasMembers
                && !commitsNextOffset
                && !hasSecondRecord
                && record.offset() == stored.offset()
                && record.timestampMs() <= stored.commitTimeMs();
    }

    /// Takes the result of a scan from [#scanStart], and returns the range that has to be stored.
    EmptyRange onScanned(long first, Result found) {
        boolean isContinued = first == stored.firstUnread();
        boolean isFailed = found.offset() == first && found.stop() != Stop.RECORD && found.stop() != Stop.END;
        if (isFailed) return stored.empty();
        if (!isContinued && stored.deleted().logStart() != first && found.stop() == Stop.RECORD) {
            hasSecondRecord = true;
            return stored.empty();
        }
        result = found;
        roundsSinceScan = 0;
        return isContinued
                ? stored.empty().extendedTo(found.offset(), stored.offset())
                : new EmptyRange(first, found.offset());
    }
}
