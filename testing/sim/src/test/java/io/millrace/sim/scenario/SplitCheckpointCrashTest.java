package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.log.Log;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.log.read.TimeLookup;
import io.millrace.log.segment.SegmentTable;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.Seeds;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.sim.SimClock;
import io.millrace.sim.SimCrash;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimFileIoExecutor;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Crashes of a log with so many segments that its checkpoints have `.recent` files. The logs of [CrashScenario]
/// are too short for that.
@Tag("full")
class SplitCheckpointCrashTest {

    private static final Path DIR = Path.of("/data");
    private static final long SEGMENT_MS = 60_000;
    private static final LogConfig CONFIG = LogConfig.from(ConfigValues.of(
            Map.of("durability", "fsync", "segment.ms", Long.toString(SEGMENT_MS), "file.delete.delay.ms", "0")));

    enum Crash {
        KILL,
        POWER_FAILURE,
        /// A kill, after which the `.recent` files are not read, as by releases before 0.6.
        ROLLBACK
    }

    @ParameterizedTest
    @EnumSource
    void recordsEpochsAndAgesSurviveACrashAtAnyDiskChange(Crash crash) throws IOException, MalformedRecords {
        boolean isComplete = false;
        for (int change = 1; !isComplete; change += Seeds.step()) {
            var run = new Run(change);
            isComplete = run.completes();
            run.verify(run.recover(crash));
        }
    }

    /// Each segment has one record, whose timestamp is the time of its append.
    private static final class Run {
        private final int crashingChange;
        private final SimClock clock = new SimClock();
        private final SplittableRandom random;
        private final List<TimeLookup.Result> records = new ArrayList<>();
        private SimDisk disk;
        private SimFileIoExecutor files;
        private long requestedStart;
        private long durableEnd;

        Run(int crashingChange) {
            this.crashingChange = crashingChange;
            random = new SplittableRandom(crashingChange);
            disk = new SimDisk(clock, random);
            files = new SimFileIoExecutor(clock, new SplittableRandom(1));
        }

        /// Adds recent rows, deletes rows of the base, replaces the base, and joins both files.
        boolean completes() throws IOException {
            var log = open();
            addSegments(log, SegmentTable.MAX_UNSPLIT_SEGMENTS + 6, 0);
            disk.crashAtChange(disk.changeCount() + crashingChange);
            try {
                addSegments(log, 1, 1);
                requestedStart = 2;
                log.advanceStartOffset(requestedStart);
                do runFileTasks();
                while (log.applyRetention() > 0);
                addSegments(log, 1, 1);
                durableEnd -= 3;
                log.truncateTo(durableEnd);
                records.subList((int) durableEnd, records.size()).clear();
                addSegments(log, 3, 2);
                log.close();
                assertEquals(List.of(), recentFiles());
                return true;
            } catch (SimCrash _) {
                return false;
            }
        }

        private void addSegments(Log log, int count, int epoch) throws IOException {
            for (int i = 0; i < count; i++) {
                records.add(new TimeLookup.Result(log.endOffset(), clock.wallMs(), epoch));
                var batch = new BatchBuilder().add(LogRecord.of(clock.wallMs(), null, null));
                log.append(new RecordBatch(batch.build(), 0), epoch);
                log.write();
                runFileTasks();
                durableEnd = log.durableEnd();
            }
            assertEquals(records.size(), durableEnd);
            assertEquals(2, recentFiles().size(), "both checkpoints are split");
        }

        private void runFileTasks() {
            files.runAllDue();
            clock.advance(SEGMENT_MS + 1);
            files.runAllDue();
            assertEquals(List.of(), files.failures());
        }

        private List<Path> recentFiles() {
            return disk.filesBelow(DIR).stream()
                    .filter(file -> file.toString().endsWith(LogFileNames.RECENT_SUFFIX))
                    .toList();
        }

        Log recover(Crash crash) throws IOException {
            disk = crash == Crash.POWER_FAILURE ? disk.afterPowerFailure(true) : disk.afterKill();
            if (crash == Crash.ROLLBACK) for (var file : recentFiles()) disk.replaceFile(file, null);
            files = new SimFileIoExecutor(clock, random);
            return open();
        }

        private Log open() throws IOException {
            var limits = LogDirLimits.DEFAULT.withReserveBytes(0);
            var dependencies = new LogDirDependencies(disk, clock, Metrics.NONE, files, () -> new Uuid(3, 4), limits);
            var results = new ArrayList<LogOpenResult>();
            LogDirectory.open(DIR, new NodeIdentity("sim", 1), dependencies)
                    .openLog(new Uuid(1, 2), "orders", 0, CONFIG, Runnable::run, results::add);
            files.runAllDue();
            return assertInstanceOf(LogOpenResult.Ready.class, results.getFirst(), this + ": " + results)
                    .log();
        }

        void verify(Log log) throws IOException, MalformedRecords {
            assertFalse(log.hasQuarantinedRecords(), this::toString);
            assertTrue(log.startOffset() <= requestedStart, this::toString);
            assertTrue(log.endOffset() >= durableEnd && log.endOffset() <= records.size(), this::toString);
            var reader = new KafkaRecordReader(1 << 20);
            for (var record : records.subList((int) log.startOffset(), (int) log.endOffset())) {
                var lookup = log.reader().byTime(record.timestampMs(), 0, Long.MAX_VALUE, reader);
                assertEquals(Optional.of(record), lookup.find(), this::toString);
                assertEquals(record.leaderEpoch(), log.epochs().epochOf(record.offset()), this::toString);
                // retention would delete a segment too early that seems older than it is
                long ageMs = log.ages().at(record.offset()).lastAgeMs();
                assertTrue(ageMs <= clock.wallMs() - record.timestampMs(), () -> this + " ages " + record);
            }
        }

        @Override
        public String toString() {
            return "a crash at change " + crashingChange;
        }
    }
}
