package io.millrace.fuzz;

import io.millrace.net.Loop;

/// An event loop on which no time passes: tasks run at once, and timers never.
public final class IdleLoop implements Loop {

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public Timer schedule(long delayNs, Runnable task) {
        return () -> {};
    }

    @Override
    public void atIterationEnd(Runnable task) {
        task.run();
    }

    @Override
    public boolean inEventLoop() {
        return true;
    }

    @Override
    public int index() {
        return 0;
    }
}
