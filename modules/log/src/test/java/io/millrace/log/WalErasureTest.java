package io.millrace.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.logdir.commit.GroupCommitConfig;
import io.millrace.logdir.commit.WriteAheadLog;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The write-ahead log keeps no record for long, and loses none that only it has.
class WalErasureTest {

    private static final int BOUND_SECONDS = 40;

    private final LogFixture rig = new LogFixture();

    @Test
    void aQuietLogDirectoryErasesItsRecordsAndThenRests() throws IOException {
        commit(rig.open(), "anna");
        assertTrue(isInWal("anna"));
        pass(BOUND_SECONDS);
        assertFalse(isInWal("anna"));

        var before = walText();
        pass(10 * BOUND_SECONDS);
        assertEquals(before, walText());

        crash(new Random(1));
        assertFalse(isInWal("anna"));
        assertEquals(1, rig.open().endOffset());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsOfAnEarlierProcessAreErased(boolean crashes) throws IOException {
        var log = rig.open();
        for (int i = 0; i < 5; i++) commit(log, "anna");
        if (crashes) crash(new Random(1));
        else rig.close();
        rig.open();
        assertTrue(isInWal("anna"));
        pass(BOUND_SECONDS);
        assertFalse(isInWal("anna"));
    }

    /// Files are reused, and later frames cover only a part of the earlier frames.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void noRecordOutlivesTheBoundAtAnyRate(int seed) throws IOException {
        var random = new Random(seed);
        rig.limits = new GroupCommitConfig(8 << 10, 16 << 10, 64 << 10, 2 + seed);
        var log = rig.open();
        int rate = 0;
        for (int second = 0; second < 400; second++) {
            if (second % 25 == 0) rate = random.nextInt(3) * random.nextInt(5);
            for (int i = 0; i < rate; i++) commit(log, ("<" + second + ">").repeat(1 + random.nextInt(1_200)));
            pass(1);
            assertFalse(isInWal("<" + (second - BOUND_SECONDS) + ">"), "second " + second);
        }
    }

    @Test
    void aPowerFailureInAnyStepLosesNothing() throws IOException {
        for (int steps = 0; steps < 24; steps++) {
            for (int seed = 0; seed < 4; seed++) {
                var test = new WalErasureTest();
                test.rig.limits = new GroupCommitConfig(8 << 10, 16 << 10, 64 << 10, 4);
                var log = test.rig.open();
                for (int i = 0; i < 10; i++) test.commit(log, "lost");
                log.truncateTo(2);
                for (int i = 0; i < 3; i++) test.commit(log, "anna");
                test.rig.clock.advance(GroupCommitConfig.DEFAULT.maxAgeMs());
                for (int step = 0; step < steps; step++) {
                    test.rig.work.runDelayed();
                    test.rig.work.runOneSync();
                }
                test.crash(new Random(seed));
                var records = new String(LogFixture.readAll(test.rig.open(), 2, Long.MAX_VALUE, 10_000), ISO_8859_1);
                assertEquals(5, test.rig.log().endOffset(), "after step " + steps);
                assertEquals(4, records.split("anna", -1).length, "after step " + steps);
                if (steps == 23) assertFalse(test.isInWal("anna"), "the steps cover the whole erasure");
            }
        }
    }

    private void crash(Random random) {
        rig.kill();
        rig.disk.losePower(random);
    }

    private void commit(Log log, String value) throws IOException {
        var record = LogRecord.of(0, null, ByteBuffer.wrap(value.getBytes(ISO_8859_1)));
        log.append(new RecordBatch(new BatchBuilder().add(record).build(), 0), 1);
        log.write();
        rig.work.runCommits();
        assertEquals(log.endOffset(), log.durableEnd());
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            rig.clock.advance(1_000);
            rig.work.runEverything();
        }
    }

    private boolean isInWal(String value) throws IOException {
        return walText().contains(value);
    }

    private String walText() throws IOException {
        var text = new StringBuilder();
        for (var name : rig.disk.list(rig.dir))
            if (name.startsWith(WriteAheadLog.FILE_PREFIX))
                text.append(new String(rig.disk.bytes(rig.dir.resolve(name)), ISO_8859_1));
        return text.toString();
    }
}
