/// # disk.local: the disk of this machine
///
/// - **Responsible for** files and file I/O threads on the operating system, and the system calls for which Java
///   has no API.
/// - **Not responsible for** what a failure means for a log directory (`disk`).
/// - **Used by** `node` and `cli`, which pass it on as a `Disk`; the simulator has a disk of its own.
/// - **Thread** every type is thread-safe unless it says otherwise.
///
/// Read [LocalDisk] first, then [FileIoThreads].
@NullMarked
package io.millrace.disk.local;

import org.jspecify.annotations.NullMarked;
