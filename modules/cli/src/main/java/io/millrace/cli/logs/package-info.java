/// The commands `millrace log dump` and `millrace log verify`, which read a broker's log files directly.
///
/// They only read, and work while a broker is writing. They decode batches with Kafka's own classes, not with
/// the module `log`.
///
/// - Commands: [LogDump], [LogVerify]
/// - Verification: [PartitionCheck], then [SegmentCheck] for each segment, [OffsetGaps], [Finding], [Severity]
/// - Finding batches in damaged files: [SegmentScanner] (strict), [LenientBatchScanner] (for dumps),
///   [BatchCandidate]
/// - A broker's other files: [PartitionDir], [IndexEntries], [CheckpointedOffsets], [QuarantinedOffsets]
@NullMarked
package io.millrace.cli.logs;

import org.jspecify.annotations.NullMarked;
