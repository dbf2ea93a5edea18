package io.millrace.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.LogRequest;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.model.metrics.Metrics;
import io.millrace.node.startup.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirUsageTest {

    private static final Uuid CLICKS = new Uuid(4, 4);
    private static final ClusterImage IMAGE = ClusterImage.EMPTY.after(List.of(new TopicCreated(CLICKS, "clicks")), 1);

    private static LogDirectories open(Path... dirs) throws IOException {
        return LogDirectories.open(
                List.of(dirs),
                new NodeIdentity("cluster", 1),
                _ -> LogDirDependencies.forProduction(
                        new LocalDisk(), new SystemClock(), Metrics.NONE, LogDirLimits.DEFAULT, 2));
    }

    private static void create(LogDirectories directories, int partition) throws InterruptedException {
        var outcome = new LinkedBlockingQueue<LogOpenResult>();
        var request = new LogRequest(
                new PartitionName("clicks", partition),
                CLICKS,
                LogConfig.from(ConfigValues.EMPTY),
                LogRequest.EarlierRecords.POSSIBLE,
                Runnable::run);
        directories.openLog(request, new LogDirectories.Placement(true, true, false), outcome::add);
        assertInstanceOf(LogOpenResult.Ready.class, outcome.take());
    }

    @Test
    void anEmptyDirectoryInPlaceOfAUsedOneHasAProblem(@TempDir Path temp) throws Exception {
        var main = temp.resolve("disk1");
        var second = temp.resolve("disk2");
        int partition;
        try (var directories = open(main, second)) {
            for (int i = 0; i < 2; i++) create(directories, i);
            var inSecond = directories.all().get(1).storedPartitions();
            assertEquals(1, inSecond.size());
            partition = inSecond.getFirst().partition();
            for (var usage : LogDirUsage.of(directories, IMAGE))
                assertEquals("", usage.status().reason());
        }
        Files.move(second, temp.resolve("unmounted"));
        try (var directories = open(main, second)) {
            var status = LogDirUsage.of(directories, IMAGE).getLast().status();
            assertTrue(status.isWritable());
            var expected = "%s was found empty, but had 1 partition of this node (clicks-%d). Is the disk mounted?"
                    .formatted(second, partition);
            assertTrue(status.reason().startsWith(expected), status.reason());
        }
    }
}
