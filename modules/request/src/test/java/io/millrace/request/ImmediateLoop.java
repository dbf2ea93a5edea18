package io.millrace.request;

import io.millrace.model.Clock;
import io.millrace.net.Loop;

/// An event loop that runs tasks immediately in the caller's thread; timers never fire.
public final class ImmediateLoop implements Loop {

    public static final Clock CLOCK = new Clock() {

        @Override
        public long monotonicNs() {
            return 5;
        }

        @Override
        public long wallMs() {
            return 1_700_000_000_000L;
        }
    };

    @Override
    public void execute(Runnable work) {
        work.run();
    }

    @Override
    public Timer schedule(long delayNs, Runnable work) {
        return () -> {};
    }

    @Override
    public void atIterationEnd(Runnable work) {
        work.run();
    }

    /// Always false, so that a quorum can be started and responses are delivered through [#execute].
    @Override
    public boolean inEventLoop() {
        return false;
    }

    @Override
    public int index() {
        return 0;
    }
}
