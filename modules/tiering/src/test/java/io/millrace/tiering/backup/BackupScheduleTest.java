package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupScheduleTest {

    private static final long SECOND_NS = 1_000_000_000;

    private final List<Promise<Boolean>> backups = new ArrayList<>();
    private final List<Promise<Boolean>> timers = new ArrayList<>();
    private long nowNs;
    private long lastPauseNs;

    private final BackupSchedule schedule = new BackupSchedule(
            () -> nowNs,
            delayNs -> {
                lastPauseNs = delayNs;
                return addTo(timers);
            },
            Duration.ofSeconds(30),
            () -> addTo(backups));

    private static Promise<Boolean> addTo(List<Promise<Boolean>> promises) {
        promises.add(new Promise<>());
        return promises.getLast();
    }

    @Test
    void manyUploadsCauseOneBackupAtOnceAndOneAfterAPause() {
        for (int i = 0; i < 100; i++) schedule.onUpload();
        backups.getLast().complete(true);
        schedule.onUpload();
        assertEquals(1, backups.size());
        assertEquals(5 * SECOND_NS, lastPauseNs);

        timers.getLast().complete(true);
        backups.getLast().complete(true);
        timers.getLast().complete(true);
        assertEquals(2, backups.size());

        schedule.onUpload();
        assertEquals(3, backups.size());
    }

    @Test
    void aFlushGetsANewBackupRightAfterTheRunningBackup() {
        schedule.onUpload();
        schedule.onDemand();
        assertEquals(1, backups.size());

        backups.getLast().complete(true);

        assertEquals(2, backups.size());
    }

    @Test
    void aSlowBackupIsFollowedByALongPauseWhichATickEnds() {
        schedule.onUpload();
        nowNs += 10 * SECOND_NS;
        backups.getLast().complete(true);
        assertEquals(40 * SECOND_NS, lastPauseNs);

        schedule.onTick();
        schedule.onTick();
        timers.getFirst().complete(true);
        assertEquals(2, backups.size(), "one at a time");
    }
}
