package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.CrashingDisk;
import io.millrace.log.CompactionFixture.Form;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compacts the same log again and again, and crashes at every modification of a file or a name, then also
/// during the recovery that follows.
@Tag("seeds")
class CompactionCrashTest {

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    /// A log with its disk.
    private record TestLog(CompactionFixture log, CrashingDisk disk) {

        static TestLog create() throws IOException {
            var log = new CompactionFixture("segment.bytes", "500", "delete.retention.ms", "0", "flush.messages", "2");
            log.rig.close();
            var disk = new CrashingDisk(log.rig.disk);
            log.rig.seenDisk = disk;
            log.rig.open();
            log.put("a=1", "b=1", "c=1");
            log.put(Form.of(7, 0), "a=2", "d=1");
            log.roll();
            log.put(Form.transactional(8, 0), "b=2");
            log.append(CompactionFixture.marker(8, false));
            log.put("c=", "e=1");
            log.roll();
            log.put(Form.packed(4), "e=2", "f=" + "v".repeat(300));
            log.put("d=2");
            log.roll();
            log.put("f=2");
            log.put(Form.of(7, 2), "a=3");
            log.roll();
            log.put("g=1");
            log.rig.work.runEverything();
            log.rig.work.runDelayed();
            return new TestLog(log, disk);
        }

        /// Runs `work`; returns false if the process crashed before its end.
        boolean survives(Work work) throws IOException {
            try {
                work.run();
                return true;
            } catch (CrashingDisk.Crash e) {
                return false;
            }
        }

        void restart(@Nullable Random power) {
            log.rig.kill();
            disk.restart(power);
        }

        List<String> records() throws IOException {
            return log.records().stream()
                    .filter(text -> !text.endsWith(":-") && !text.endsWith(":ABORT"))
                    .toList();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void compactTwice(CompactionFixture log) throws IOException {
        log.clean();
        if (log.rig.log().endOffset() == 15) log.put("h=1");
        log.roll();
        log.clean();
    }

    @Test
    void aCrashAnywhereLosesNothing() throws IOException {
        System.out.println("seed " + seed);
        var uninterrupted = TestLog.create();
        int before = uninterrupted.disk().writes();
        compactTwice(uninterrupted.log());
        int changes = uninterrupted.disk().writes() - before;
        var expected = uninterrupted.records();
        assertEquals(List.of("1:b=1", "9:e=2", "11:d=2", "12:f=2", "13:a=3", "14:g=1", "15:h=1"), expected);
        for (int crashAt = random.nextInt(Seeds.step()); crashAt < changes; crashAt += Seeds.step()) {
            for (int round = 0; round <= Seeds.count(5); round++) crash(crashAt, round == 0 ? null : random, expected);
        }
    }

    private void crash(int crashAt, @Nullable Random power, List<String> expected) throws IOException {
        var testLog = TestLog.create();
        testLog.disk().crashAfter(crashAt);
        assertTrue(!testLog.survives(() -> compactTwice(testLog.log())), "it ended without a crash at " + crashAt);
        testLog.restart(power);
        if (power != null && random.nextBoolean()) {
            testLog.disk().crashAfter(random.nextInt(30));
            boolean isOpen = testLog.survives(testLog.log().rig::open);
            if (!isOpen) testLog.restart(power);
            testLog.disk().crashAfter(Integer.MAX_VALUE);
            if (!isOpen) testLog.log().rig.open();
        } else {
            testLog.log().rig.open();
        }
        check(testLog, "crash at " + crashAt);
        compactTwice(testLog.log());
        check(testLog, "compacted after a crash at " + crashAt);
        assertEquals(expected, testLog.records(), "crash at " + crashAt);
    }

    private static void check(TestLog testLog, String when) throws IOException {
        var log = testLog.log();
        var records = testLog.records();
        for (var last : List.of("1:b=1", "9:e=2", "11:d=2", "12:f=2", "13:a=3", "14:g=1")) {
            assertTrue(records.contains(last), when + ": " + last + " is missing in " + records);
        }
        assertTrue(log.rig.log().endOffset() >= 15, when);
        log.rig.work.runDelayed();
        var leftovers = log.rig.disk.list(log.dir()).stream()
                .filter(name -> name.endsWith(".swap") || name.endsWith(".cleaned") || name.endsWith(".deleted"))
                .toList();
        assertEquals(List.of(), leftovers, when);
        var again = CompactionFixture.batch(Form.of(7, 2), 0, "a=3");
        var duplicate = assertInstanceOf(
                ProducerStateTable.Check.Duplicate.class,
                log.rig.log().producers().check(again),
                when);
        assertEquals(new OffsetRange(13, 14), duplicate.offsets(), when);
    }
}
