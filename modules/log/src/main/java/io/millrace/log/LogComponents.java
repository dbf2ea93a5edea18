package io.millrace.log;

import io.millrace.logdir.PartitionDir;

/// The data structures of one log. They belong to the log's loop.
///
/// @param appendTimes the times of appends to each segment
record LogComponents(
        PartitionDir partitionDir,
        Segments segments,
        ProducerStateTable producers,
        EpochHistory epochs,
        Quarantine quarantine,
        AppendTimes appendTimes) {}
