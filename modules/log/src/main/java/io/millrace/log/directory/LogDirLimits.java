package io.millrace.log.directory;

import io.millrace.logdir.GroupCommitConfig;

/// Resource limits of a log directory.
///
/// @param groupCommit  limits of the write-ahead log
/// @param reserveBytes free disk space that producers may not use; -1 for the default
/// @param maxOpenFiles approximate maximum of open files
public record LogDirLimits(GroupCommitConfig groupCommit, long reserveBytes, int maxOpenFiles) {

    /// The defaults, used when the process's open file limit is unknown.
    public static final LogDirLimits DEFAULT = new LogDirLimits(GroupCommitConfig.DEFAULT, -1, 2_000);

    /// These limits with another reserve.
    public LogDirLimits withReserveBytes(long bytes) {
        return new LogDirLimits(groupCommit, bytes, maxOpenFiles);
    }

    /// These limits with other limits of the write-ahead log.
    public LogDirLimits withGroupCommit(GroupCommitConfig limits) {
        return new LogDirLimits(limits, reserveBytes, maxOpenFiles);
    }

    /// These limits with another maximum of open files.
    public LogDirLimits withMaxOpenFiles(int files) {
        return new LogDirLimits(groupCommit, reserveBytes, files);
    }
}
