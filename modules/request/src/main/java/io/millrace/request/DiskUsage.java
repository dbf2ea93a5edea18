package io.millrace.request;

import io.millrace.model.LogDirStatus;
import java.nio.file.Path;

/// A log directory, the size and free space of its file system, and whether it can be written to.
///
/// @param totalBytes  -1 if unknown
/// @param usableBytes -1 if unknown
public record DiskUsage(Path dir, long totalBytes, long usableBytes, LogDirStatus status) {}
