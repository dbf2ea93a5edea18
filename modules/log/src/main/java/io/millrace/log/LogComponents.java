package io.millrace.log;

import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.segment.AppendTimes;
import io.millrace.logdir.PartitionDir;

/// The data structures of one log. They belong to the log's loop.
///
/// @param appendTimes the times of appends to each segment
public record LogComponents(
        PartitionDir partitionDir,
        Segments segments,
        ProducerStateTable producers,
        EpochHistory epochs,
        Quarantine quarantine,
        AppendTimes appendTimes,
        SegmentCheckpoint segmentCheckpoint) {

    /// See [AppendTimes#writeLater].
    void writeAppendTimesLater() {
        appendTimes.writeLater(segments.all(), segments.rewrites());
    }
}
