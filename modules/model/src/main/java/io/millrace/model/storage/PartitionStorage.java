package io.millrace.model.storage;

import io.millrace.model.OffsetRange;
import java.util.Locale;

/// Where the records of a partition are, as its leader knows.
///
/// @param offsets     all records that consumers can read
/// @param localStart  the first offset on the leader's disk
/// @param remoteEnd   the end of the offsets in the store; the first offset if it has none
/// @param localBytes  the size of the leader's log
/// @param remoteBytes the size of the records in the store
/// @param uploadLagMs for how long the oldest record has waited for its upload
public record PartitionStorage(
        String topic,
        int partition,
        Tiering tiering,
        OffsetRange offsets,
        long localStart,
        long remoteEnd,
        long localBytes,
        long remoteBytes,
        long objects,
        long uploadLagMs) {

    /// What happens to the records of a partition.
    public enum Tiering {
        /// They are uploaded.
        ON,
        /// What is in the store can be read, but nothing is added.
        PAUSED,
        /// They stay on the disks.
        OFF;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// How many offsets wait for their upload.
    public long pendingRecords() {
        return tiering == Tiering.ON ? Math.max(0, offsets.end() - remoteEnd) : 0;
    }
}
