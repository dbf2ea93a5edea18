package io.millrace.cli.records;

import org.apache.kafka.common.errors.WakeupException;

/// Stops `consume` after Ctrl-C: sets a flag, and wakes up the consumer if it is blocked in `poll`.
final class StopRequest implements Runnable {

    private final Runnable wakeup;
    private volatile boolean isRequested;

    /// @param wakeup interrupts the consumer's `poll`
    StopRequest(Runnable wakeup) {
        this.wakeup = wakeup;
    }

    @Override
    public void run() {
        isRequested = true;
        wakeup.run();
    }

    boolean isRequested() {
        return isRequested;
    }

    /// Runs a commit of the consumer. A wakeup that arrives after the last `poll` interrupts it, so it is repeated.
    void commit(Runnable commit) {
        try {
            commit.run();
        } catch (WakeupException e) {
            if (!isRequested) throw e;
            commit.run();
        }
    }
}
