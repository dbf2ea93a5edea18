package io.millrace.broker.group;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;

/// Finds the next record that a consumer would get from a partition. The gate of splits, alerts, `why`, costs
/// and `retention.consumers` all learn from it whether a group has anything left to read.
interface RecordSearch {

    /// Why a search has stopped.
    enum Stop {
        /// At a record, or at a batch that may have a record.
        RECORD,
        /// At the high watermark.
        END,
        /// The log does not have the offset.
        OUT_OF_RANGE,
        /// At a limit, an open transaction or an error. A later search may get further.
        UNFINISHED
    }

    /// @param offset      a consumer certainly gets no record before it
    /// @param timestampMs the newest timestamp of the batch with the record; -1 if there is none
    record Result(Stop stop, long offset, long timestampMs) {

        Result(Stop stop, long offset) {
            this(stop, offset, -1);
        }
    }

    /// Searches from `first` on, and stops once it has reached or passed `end`.
    ///
    /// @param partition of a topic or of a view
    Promise<Result> find(PartitionId partition, long first, long end);
}
