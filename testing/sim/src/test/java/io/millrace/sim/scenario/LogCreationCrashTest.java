package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.log.Log;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.LogRequest;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.logdir.PartitionName;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.SimClock;
import io.millrace.sim.SimCrash;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimFileIoExecutor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Power failures while a batch of logs is created and gets its first records.
class LogCreationCrashTest {

    private static final Path DIR = Path.of("/data");
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final int PARTITIONS = 3;
    private static final int MAX_CHANGES = 80;

    private final SimClock clock = new SimClock();

    @Test
    void allLogsOpenAndHaveTheirDurableRecords() throws IOException {
        int completeRuns = 0;
        for (int seed = 0; seed < 2 * MAX_CHANGES; seed++) {
            var disk = new SimDisk(clock, new SplittableRandom(seed));
            var machine = new Machine(disk, seed);
            disk.crashAtChange(disk.changeCount() + 1 + seed / 2);
            long durableEnd = machine.writesFirstRecords() ? 1 : 0;
            if (durableEnd > 0) completeRuns++;

            var logs = new Machine(disk.afterPowerFailure(seed % 2 == 0), seed).openLogs();

            assertEquals(PARTITIONS, logs.size(), "seed " + seed);
            for (var log : logs)
                assertTrue(log.endOffset() >= durableEnd && !log.hasQuarantinedRecords(), "seed " + seed);
        }
        assertTrue(completeRuns > 0, "the power failures do not cover all changes");
    }

    private final class Machine {
        private final SimFileIoExecutor files;
        private final LogDirectory directory;

        Machine(SimDisk disk, int seed) throws IOException {
            files = new SimFileIoExecutor(clock, new SplittableRandom(seed));
            directory = LogDirectory.open(
                    DIR,
                    new NodeIdentity("cluster", 1),
                    new LogDirDependencies(
                            disk, clock, Metrics.NONE, files, () -> new Uuid(3, 4), LogDirLimits.DEFAULT));
        }

        boolean writesFirstRecords() throws IOException {
            try {
                for (var log : openLogs()) {
                    var batch = new BatchBuilder();
                    batch.add(LogRecord.of(0, null, ByteBuffer.allocate(10)));
                    log.append(new RecordBatch(batch.build(), 0), 0);
                    log.write();
                }
                files.runAllDue();
                return true;
            } catch (SimCrash _) {
                return false;
            }
        }

        /// As replicas outside the ISR, which would begin anew if their directories were lost.
        List<Log> openLogs() {
            var config = LogConfig.from(ConfigValues.of(Map.of()));
            var logs = new ArrayList<Log>();
            for (int i = 0; i < PARTITIONS; i++) {
                var request = new LogRequest(
                        new PartitionName("orders", i),
                        TOPIC_ID,
                        config,
                        LogRequest.EarlierRecords.UNNEEDED,
                        Runnable::run);
                directory.openLog(request, result -> {
                    if (result instanceof LogOpenResult.Ready(var log)) logs.add(log);
                });
            }
            files.runAllDue();
            return logs;
        }
    }
}
