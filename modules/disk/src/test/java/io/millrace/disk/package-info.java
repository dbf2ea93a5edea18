/// Tests of file access, and helpers that tests of other modules use: [MemoryDisk], [CrashingDisk],
/// [TestClock], [ManualFileIoExecutor].
@NullMarked
package io.millrace.disk;

import org.jspecify.annotations.NullMarked;
