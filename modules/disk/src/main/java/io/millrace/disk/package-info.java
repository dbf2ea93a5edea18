/// # disk: file access, file I/O threads and disk failures
///
/// The interface between Millrace's logs and the file system. All file access goes through [Disk] and
/// [DiskFile], so that tests can simulate failed writes, full disks and power failures.
///
/// - **Responsible for** files, directories, syncs, free space, open files, the page cache, uptime.
/// - **Not responsible for** records, offsets, partitions.
/// - **Used by** `logdir` and `log`, and by higher modules that store small files or pass on a [FileSlice].
/// - **Thread** every type is thread-safe unless it says otherwise. Blocking calls run on the threads of
///   [FileIoExecutor].
///
/// Types by topic:
///
/// - Files: [Disk], [DiskFile], [AtomicTextFile], [CheckpointFile], [ChecksummedCheckpointFile], [RedundantFile],
///   [EditableFile].
/// - Sending and caching: [PinnedFile], [FileSlice], [OpenFileLimit], [OpenFileCache], [PageCacheResidency].
/// - Failures and limits: [LogDirHealth], [SyncMonitoringDisk], [BadSectorTolerantFile], [DiskSpace].
/// - Threads and time: [FileIoExecutor], [DiskPace], [UptimeClock].
///
/// Read [Disk] first; [LogDirHealth] and [DiskSpace] say what a failure means. The package `local` implements
/// [Disk] and [FileIoExecutor] on the operating system.
///
/// ## Threads
///
/// - **Commit thread**, one per log directory: the commits that no loop starts. Background I/O runs in chunks and
///   gives way to all commits (`CommitPriority`).
/// - **Sync thread**, one per log directory: write-back of segments, syncs that nothing waits for, and files
///   derived from records, in short steps at one pace (docs/decisions/0019).
/// - **File threads**: a small pool for cold reads, opening and recovering logs. Three to eight more create logs:
///   with more, commits would wait for the disk. On shutdown up to 32 close the logs.
/// - **Deletion thread**, one per file system: frees the space of large deleted files in steps
///   (`GradualDeletion`). One more closes the files of downloads.
///
/// Threads in file I/O are never interrupted, because an interrupt closes the `FileChannel` for all its users.
@NullMarked
package io.millrace.disk;

import org.jspecify.annotations.NullMarked;
