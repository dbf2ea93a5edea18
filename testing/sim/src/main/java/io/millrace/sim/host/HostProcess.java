package io.millrace.sim.host;

import io.millrace.net.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// A simulated process with event loops and file threads. It can be paused, which it does not notice.
public final class HostProcess {

    private final Host host;
    private final SplittableRandom random;
    private final List<HostLoop> loops = new ArrayList<>();
    private final HostFileIoExecutor fileIoExecutor;
    private final HostFileIoExecutor secondFileIoExecutor;
    private boolean isPaused;
    private boolean hasEnded;

    HostProcess(Host host, int loops, SplittableRandom random) {
        this.host = host;
        this.random = random;
        for (int i = 0; i < loops; i++) this.loops.add(new HostLoop(this, i));
        this.fileIoExecutor = new HostFileIoExecutor(this);
        this.secondFileIoExecutor = new HostFileIoExecutor(this);
    }

    public Host host() {
        return host;
    }

    public EventQueue eventQueue() {
        return host.simulation().eventQueue();
    }

    HostSpeed speed() {
        return host.speed();
    }

    /// The source of randomness inside this process.
    public SplittableRandom random() {
        return random;
    }

    public List<Loop> loops() {
        return List.copyOf(loops);
    }

    public HostFileIoExecutor fileIoExecutor() {
        return fileIoExecutor;
    }

    /// The file threads of the second disk.
    public HostFileIoExecutor secondFileIoExecutor() {
        return secondFileIoExecutor;
    }

    /// Whether it has neither ended nor is paused.
    public boolean isRunning() {
        return !hasEnded && !isPaused;
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    boolean isPaused() {
        return isPaused;
    }

    /// Pauses the process like `kill -STOP`, or continues it.
    public void setPaused(boolean paused) {
        if (isPaused == paused || hasEnded) return;
        isPaused = paused;
        host.simulation().trace(() -> host + (paused ? " is paused" : " continues"));
        if (paused) return;
        loops.forEach(HostLoop::scheduleIteration);
        fileIoExecutor.resume();
        secondFileIoExecutor.resume();
    }

    /// The disk responds again.
    void onDiskResumed() {
        fileIoExecutor.resume();
        secondFileIoExecutor.resume();
    }

    /// Ends the process: nothing in it runs any more.
    void end() {
        hasEnded = true;
        endLoops();
    }

    /// Ends the event loops. The file threads continue.
    public void endLoops() {
        loops.forEach(HostLoop::close);
    }

    @Override
    public String toString() {
        return "the process on " + host;
    }
}
