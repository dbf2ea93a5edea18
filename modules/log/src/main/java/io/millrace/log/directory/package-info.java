/// The log directories of a node: opening, deleting, moving and closing their logs.
///
/// - [LogDirectories], [LogDirectoriesStart], [OpenLogDirectories]: all log directories of a node
/// - [DirectoryAssignments], [DirectoryLocations]: which partition is in which, and where they are
/// - [PartitionCopies], [RelocatedPartitions]: which copy of a partition is valid, and moves between directories
/// - [LogDirectory]: one log directory, with [LogOpener], [LogRegistry], [LogDeletion] and [LogDirShutdown]
/// - [LockedLogDir], [MetaProperties], [NodeIdentity]: its lock, and the node and cluster it belongs to
/// - [RebootDetector]: whether unsynced data may have been lost since the last run
///
/// A [LogDirectory] may be called from any thread; its own threads sync, recover and delete files. The files that
/// its logs share are in the module `logdir`. Read [LogDirectory] first.
@NullMarked
package io.millrace.log.directory;

import org.jspecify.annotations.NullMarked;
