package io.millrace.log.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.TransientDiskException;
import io.millrace.log.LogFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LogDeletionTest {

    private static final int PARTITIONS = 30;

    /// Runs the tasks of the file threads when the test says so.
    private static final class BusyFileThreads extends ManualFileIoExecutor {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean isBusy;

        @Override
        public void run(Runnable task) {
            if (isBusy) waiting.add(task);
            else super.run(task);
        }

        void runWaiting() {
            isBusy = false;
            while (!waiting.isEmpty()) waiting.remove().run();
        }
    }

    private final LogFixture rig = new LogFixture();
    private final BusyFileThreads threads = new BusyFileThreads();
    private int directorySyncs;

    @Test
    void partitionsThatAreDeletedTogetherShareTheirSyncs() throws IOException {
        rig.newWork = () -> threads;
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public void syncDirectory(Path directory) throws IOException {
                if (directory.equals(rig.dir)) directorySyncs++;
                super.syncDirectory(directory);
            }
        };
        rig.open();
        for (int partition = 1; partition <= PARTITIONS; partition++) rig.openOther(partition);
        threads.runEverything();
        directorySyncs = 0;
        threads.isBusy = true;
        for (int partition = 1; partition <= PARTITIONS; partition++)
            rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, partition);
        threads.runWaiting();

        for (int partition = 1; partition <= PARTITIONS; partition++)
            assertFalse(rig.disk.exists(rig.dir.resolve("orders-" + partition)));
        assertTrue(rig.disk.exists(rig.dir.resolve("orders-0")), "another partition");
        assertEquals(0, rig.openOther(1).endOffset(), "its name is free again");
        // one for the renamed directories, the others for the checkpoint files
        assertTrue(directorySyncs < 10, directorySyncs + " syncs");
    }

    @Test
    void aDeletionIsRepeatedWhenTooManyFilesWereOpen() throws IOException {
        var isLimitReached = new AtomicBoolean();
        rig.newWork = () -> threads;
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public DiskFile openToRead(Path file) throws IOException {
                if (isLimitReached.get()) throw new TransientDiskException("too many open files");
                return super.openToRead(file);
            }
        };
        rig.open();
        rig.openOther(1);
        threads.runEverything();
        isLimitReached.set(true);
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 1);
        assertTrue(rig.disk.exists(rig.dir.resolve("orders-1")));
        isLimitReached.set(false);
        threads.runDelayed();
        assertFalse(rig.disk.exists(rig.dir.resolve("orders-1")));
    }
}
