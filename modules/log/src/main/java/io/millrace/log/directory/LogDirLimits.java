package io.millrace.log.directory;

import io.millrace.logdir.commit.GroupCommitConfig;

/// Resource limits of a log directory.
///
/// @param groupCommit  limits of the write-ahead log
/// @param reserveBytes free disk space that producers may not use; -1 for the default
/// @param maxOpenFiles approximate maximum of open files
/// @param maxUnwrittenBytes how much of the segments may wait in the page cache to be written
public record LogDirLimits(GroupCommitConfig groupCommit, long reserveBytes, int maxOpenFiles, long maxUnwrittenBytes) {

    /// The defaults, used when the process's open file limit is unknown.
    public static final LogDirLimits DEFAULT = new LogDirLimits(GroupCommitConfig.DEFAULT, -1, 2_000, 768 << 20);

    /// These limits with another reserve.
    public LogDirLimits withReserveBytes(long bytes) {
        return new LogDirLimits(groupCommit, bytes, maxOpenFiles, maxUnwrittenBytes);
    }

    /// These limits with other limits of the write-ahead log.
    public LogDirLimits withGroupCommit(GroupCommitConfig limits) {
        return new LogDirLimits(limits, reserveBytes, maxOpenFiles, maxUnwrittenBytes);
    }

    /// These limits with another maximum of open files.
    public LogDirLimits withMaxOpenFiles(int files) {
        return new LogDirLimits(groupCommit, reserveBytes, files, maxUnwrittenBytes);
    }

    /// These limits with another maximum of unwritten bytes.
    public LogDirLimits withMaxUnwrittenBytes(long bytes) {
        return new LogDirLimits(groupCommit, reserveBytes, maxOpenFiles, bytes);
    }
}
