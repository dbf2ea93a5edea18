package io.millrace.log.directory;

import io.millrace.logdir.LogSummary;

/// A log that is not open, and need not be.
///
/// @param directory where it is; the main directory if it has no files
/// @param hasFiles  false if it was never opened on this node
public record DormantLog(LogDirectory directory, LogSummary summary, boolean hasFiles) {}
