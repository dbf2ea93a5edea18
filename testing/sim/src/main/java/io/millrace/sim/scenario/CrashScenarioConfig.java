package io.millrace.sim.scenario;

import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.logdir.Durability;
import io.millrace.logdir.commit.GroupCommitConfig;
import java.util.random.RandomGenerator;

/// Configures a [CrashScenario].
///
/// @param partitions              the maximum number of partitions at a time
/// @param processes               the number of processes that use the log directory, one after the other
/// @param maxSteps                the maximum number of steps per process
/// @param powerFailuresInTen      how many of ten crashes are power failures; the others are process kills
/// @param directoriesAreJournaled whether directory changes survive in order; if not, retention is off, because
///                                a deleted segment could leave a gap in the log
/// @param faultyDiskOneIn         one of this many processes has a faulty disk; 0 for none
/// @param mayRestartAfterFault    whether a process that saw a failed sync may be followed by another without a
///                                power failure
record CrashScenarioConfig(
        int partitions,
        int processes,
        int maxSteps,
        int powerFailuresInTen,
        boolean directoriesAreJournaled,
        int faultyDiskOneIn,
        boolean mayRestartAfterFault) {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long DAY_MS = 86_400_000;

    static CrashScenarioConfig random(RandomGenerator random) {
        return new CrashScenarioConfig(
                1 + random.nextInt(4),
                2 + random.nextInt(3),
                20 + random.nextInt(100),
                random.nextInt(11),
                random.nextInt(3) > 0,
                random.nextInt(3) == 0 ? 2 : 0,
                random.nextBoolean());
    }

    /// A log configuration with segments far smaller than users can configure.
    static LogConfig randomLogConfig(RandomGenerator random, Durability durability) {
        return new LogConfig(
                durability,
                300 + random.nextInt(5000),
                random.nextInt(5) == 0 ? 1_000 + random.nextInt(5_000) : 7 * DAY_MS,
                0,
                random.nextInt(600),
                24 + random.nextInt(200),
                random.nextInt(3) == 0 ? random.nextInt(5000) : -1,
                -1,
                random.nextInt(4) > 0,
                random.nextInt(3_000),
                random.nextInt(3) == 0 ? 1 + random.nextInt(50) : NEVER,
                random.nextInt(3) == 0 ? random.nextInt(2_000) : NEVER,
                DAY_MS,
                CompactionConfig.OFF);
    }

    /// Limits with a write-ahead log so small that it is often full and extents are often too large for it. In
    /// half of the runs, it erases its records within half a second.
    static GroupCommitConfig randomGroupCommit(RandomGenerator random) {
        int directBytes = 300 + random.nextInt(4_000);
        return new GroupCommitConfig(
                directBytes,
                random.nextInt(8_000),
                16 << 10,
                (16 + random.nextInt(48)) << 10,
                2 + random.nextInt(2),
                directBytes % 2 == 0 ? directBytes % 500 + 1 : GroupCommitConfig.DEFAULT.maxAgeMs());
    }
}
