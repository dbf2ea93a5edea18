package io.millrace.net;

import io.millrace.model.Clock;
import io.millrace.model.system.LinuxFeature;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a group of event loops in turns on the thread of the first, the host, while their load is light
/// (docs/decisions/0056). Then a task for another loop wakes no thread. Connections and partitions stay with their
/// loops. Belongs to the host's thread.
///
/// Invariant: the host sleeps only if everything that would wake a borrowed loop wakes the host. Its selector
/// watches that loop's selector, and its timeout includes that loop's timers.
final class ThreadSharing {

    /// The host looks at every loop of its group whenever it wakes up.
    static final int MAX_LOOPS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(ThreadSharing.class);

    private final LoopThread host;
    private final List<Guest> guests = new ArrayList<>();
    private final Clock clock;
    private final LoadLevel load;
    private boolean isSupported = true;

    /// Whether one of the loops defers its input, in this round.
    private boolean defersInput;

    ThreadSharing(LoopThread host, List<LoopThread> others, Clock clock) {
        this.host = host;
        this.clock = clock;
        this.load = new LoadLevel(clock.monotonicNs());
        for (var other : others) guests.add(new Guest(other));
    }

    /// Runs an iteration of each loop that has work, and waits for more.
    void runRound(ThreadTimes times) {
        var loop = host.driver().loop();
        if (loop.nsUntilNextWork() == 0) host.runIteration(times);
        for (var guest : guests) guest.runIteration(times);
        long nowNs = clock.monotonicNs();
        if (isSupported && load.isDue(nowNs)) adapt(nowNs);
        defersInput = loop.defersInput();
        long idleNs = host.isStopping() ? 0 : loop.prepareToSleep();
        for (var guest : guests) idleNs = Math.min(idleNs, guest.prepareToSleep());
        if (defersInput) LockSupport.parkNanos(idleNs);
        host.driver().selector().select(defersInput ? 0 : idleNs);
        loop.onAwake();
        for (var guest : guests) guest.onAwake();
    }

    private void adapt(long nowNs) {
        long cpuNs = host.cpuNs();
        long busyNs = host.busyNs();
        for (var guest : guests) {
            cpuNs += guest.thread.cpuNs();
            busyNs += guest.thread.busyNs();
        }
        boolean isLight = load.update(nowNs, cpuNs, busyNs);
        try {
            for (var guest : guests) guest.setBorrowed(isLight);
            host.driver().loop().setLightLoad(isLight);
            for (var guest : guests) guest.loop.setLightLoad(isLight);
        } catch (IOException e) {
            LinuxFeature.EPOLL.reportMissing(text -> LOG.info("{} ({})", text, e.getMessage()));
            isSupported = false;
            for (var guest : guests) guest.thread.takeBack();
        }
    }

    /// Another loop of the group. Its own thread can take it back between any two of these calls.
    private final class Guest {

        private final LoopThread thread;
        private final EventLoop loop;
        private final LoopSelector selector;
        private @Nullable SelectionKey key;
        private boolean isReady;

        Guest(LoopThread thread) {
            this.thread = thread;
            this.loop = thread.driver().loop();
            this.selector = thread.driver().selector();
        }

        void setBorrowed(boolean isBorrowed) throws IOException {
            if (isBorrowed == thread.isLent() || thread.isStopping()) return;
            if (key == null) key = selector.watchFrom(host.driver().selector(), () -> isReady = true);
            if (isBorrowed) thread.lend(host.driver()::wakeup);
            else thread.takeBack();
        }

        void runIteration(ThreadTimes times) {
            if (!thread.tryBorrow()) return;
            try {
                if (isReady) selector.select(0);
                isReady = false;
                if (loop.nsUntilNextWork() > 0) return;
                thread.runIteration(times);
                selector.select(0); // applies what the iteration has changed
            } finally {
                thread.endBorrowing();
            }
        }

        long prepareToSleep() {
            boolean isBorrowed = thread.tryBorrow();
            try {
                if (key != null) key.interestOps(isBorrowed ? SelectionKey.OP_READ : 0);
                defersInput |= isBorrowed && loop.defersInput();
                return isBorrowed ? loop.prepareToSleep() : Long.MAX_VALUE;
            } finally {
                if (isBorrowed) thread.endBorrowing();
            }
        }

        void onAwake() {
            if (!thread.tryBorrow()) return;
            loop.onAwake();
            thread.endBorrowing();
        }
    }
}
