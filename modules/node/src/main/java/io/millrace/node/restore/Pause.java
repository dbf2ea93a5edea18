package io.millrace.node.restore;

import java.time.Duration;

/// Lets the main thread wait.
@FunctionalInterface
public interface Pause {

    void sleep(Duration time) throws InterruptedException;
}
