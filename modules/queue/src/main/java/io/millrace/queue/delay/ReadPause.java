package io.millrace.queue.delay;

import io.millrace.model.RetryDelay;
import java.util.concurrent.TimeUnit;

/// How long to wait before a part of a log is read again that could not be read. Each attempt is logged.
final class ReadPause {

    private static final RetryDelay RETRY_DELAY = new RetryDelay(100, 100_000);

    private int failures;

    long nextNs() {
        return TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY.afterMs(++failures));
    }

    /// The log can be read.
    void reset() {
        failures = 0;
    }
}
