package io.millrace.log;

import io.millrace.model.OffsetRange;

/// A segment of a log at one moment, for decisions about it.
///
/// @param isClosed      whether it is not the active segment
/// @param firstAppendNs when its first batch was appended, on the monotonic clock
/// @param lastAppendNs  likewise its last batch
public record SegmentSpan(
        OffsetRange offsets, long sizeBytes, boolean isClosed, long firstAppendNs, long lastAppendNs) {}
