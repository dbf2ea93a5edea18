package io.millrace.log.directory;

import io.millrace.disk.StallDetector;
import org.jspecify.annotations.Nullable;

/// Shows the [StallDetector] that logs wait to be opened again. While all logs are dormant, nothing else would notice
/// a disk that hangs. Thread-safe: event loops and file threads share it.
///
/// A long queue is no stall, so the wait begins anew with each log that is opened. A recovery may keep a file thread
/// for minutes, so nothing counts while one runs.
final class WakeWaits {

    private final StallDetector detector;
    private int wakeCount;
    private int recoveryCount;
    private StallDetector.@Nullable Wait wait;

    WakeWaits(StallDetector detector) {
        this.detector = detector;
    }

    synchronized void onWakeRequested() {
        if (++wakeCount == 1) restart();
    }

    synchronized void onWakeEnded() {
        wakeCount--;
        restart();
    }

    synchronized void onRecoveryStarted() {
        recoveryCount++;
        restart();
    }

    synchronized void onRecoveryEnded() {
        recoveryCount--;
        restart();
    }

    private void restart() {
        if (wait != null) wait.close();
        wait = wakeCount > 0 && recoveryCount == 0 ? detector.begin() : null;
    }
}
