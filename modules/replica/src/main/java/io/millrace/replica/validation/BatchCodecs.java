package io.millrace.replica.validation;

import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordReader;

/// Reads the records of batches, recompresses batches, filters them for compaction, and scans what producers
/// send.
public record BatchCodecs(
        RecordReader reader, BatchCompressor compressor, BatchFilter filter, RecordScannerPool scanners) {}
