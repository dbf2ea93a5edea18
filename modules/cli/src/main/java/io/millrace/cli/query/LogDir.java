package io.millrace.cli.query;

import io.millrace.model.LogDirStatus;

/// A log directory of a node, as the node describes it.
///
/// @param totalBytes  the size of its disk; -1 if unknown
/// @param usableBytes the free space on its disk; -1 if unknown
public record LogDir(String path, long totalBytes, long usableBytes, LogDirStatus status) {}
