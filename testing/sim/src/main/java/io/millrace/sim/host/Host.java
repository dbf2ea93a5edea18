package io.millrace.sim.host;

import io.millrace.sim.SimDisk;
import io.millrace.sim.SimDiskFault;
import io.millrace.sim.SimDiskFault.Kind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A simulated machine with a disk, a clock and an IP address. It runs one process at a time.
public final class Host {

    private static final int MAX_CLOCK_OFFSET_HOURS = 100;

    /// The maximum drift of a working clock.
    private static final int MAX_CLOCK_DRIFT_PPM = 200;

    /// Where the second disk is mounted, in simulations that use it.
    public static final Path SECOND_DISK = Path.of("/second");

    private static final Path SPARE_DISK = Path.of("/spare");

    private static final Logger LOG = LoggerFactory.getLogger(Host.class);

    private final SimulationContext simulation;
    private final int number;
    private final SplittableRandom random;
    private final HostClock clock;
    private final HostSpeed speed;
    private final boolean namesAreJournaled;
    private SimDisk disk;
    private int diskCount = 1;
    private long diskCapacityBytes = Long.MAX_VALUE;
    private boolean isDiskHanging;
    private boolean hasDiskFailed;
    private int secondDiskCount = 1;
    private boolean hasSecondDiskFailed;
    private int repairCount;
    private @Nullable HostProcess process;

    /// The rack of a node: one of two.
    public static String rack(int id) {
        return "rack " + id % 2;
    }

    /// @param number from 1; also the last part of its IP address
    public Host(SimulationContext simulation, int number, SplittableRandom random) {
        this.simulation = simulation;
        this.number = number;
        this.random = random;
        this.clock = new HostClock(
                simulation.eventQueue(),
                TimeUnit.HOURS.toNanos(random.nextInt(MAX_CLOCK_OFFSET_HOURS)),
                random.nextInt(-MAX_CLOCK_DRIFT_PPM, MAX_CLOCK_DRIFT_PPM + 1));
        this.speed = new HostSpeed(simulation, random.split());
        this.namesAreJournaled = random.nextInt(3) > 0;
        this.disk = withTrace(new SimDisk(clock, random.split()));
    }

    public SimulationContext simulation() {
        return simulation;
    }

    public int number() {
        return number;
    }

    public HostClock clock() {
        return clock;
    }

    public HostSpeed speed() {
        return speed;
    }

    public SimDisk disk() {
        return disk;
    }

    /// The number of disks it has had so far.
    public int diskCount() {
        return diskCount;
    }

    /// Limits the free space of the disk to `freeBytes`.
    public void limitFreeSpace(long freeBytes) {
        simulation.trace(() -> "%s has %d bytes of disk space left".formatted(this, freeBytes));
        diskCapacityBytes = disk.usedBytes() + freeBytes;
        disk.setCapacity(diskCapacityBytes);
    }

    /// Removes the limit on disk space.
    public void removeSpaceLimit() {
        diskCapacityBytes = Long.MAX_VALUE;
        disk.setCapacity(diskCapacityBytes);
    }

    public boolean isFull() {
        return diskCapacityBytes != Long.MAX_VALUE;
    }

    /// How often another disk was in the place of the second one, the first included.
    public int secondDiskCount() {
        return secondDiskCount;
    }

    /// Makes all later writes and syncs of the running process in [#SECOND_DISK] fail. The next process has a
    /// working disk.
    public void failSecondDisk() {
        if (process == null) return;
        hasSecondDiskFailed = true;
        simulation.trace(() -> "the second disk of %s is read-only".formatted(this));
        for (var kind : List.of(Kind.WRITE, Kind.SYNC, Kind.DIRECTORY_CHANGE))
            disk.addFault(new SimDiskFault(kind, path -> path.startsWith(SECOND_DISK), 1, Integer.MAX_VALUE));
    }

    public boolean hasSecondDiskFailed() {
        return hasSecondDiskFailed;
    }

    /// Replaces the second disk while the machine is off: by an empty one the first time, then by the previous
    /// one.
    public void swapSecondDisk() {
        losePower();
        simulation.trace(() -> "the second disk of %s is replaced".formatted(this));
        secondDiskCount++;
        disk.swapDirectories(SECOND_DISK, SPARE_DISK);
    }

    /// Makes the disk hang, or respond again. While it hangs, nothing that the file threads do returns.
    public void setDiskHanging(boolean isHanging) {
        if (isHanging != isDiskHanging)
            simulation.trace(() -> "the disk of %s %s".formatted(this, isHanging ? "hangs" : "responds again"));
        isDiskHanging = isHanging;
        if (!isHanging && process != null) process.onDiskResumed();
    }

    public boolean isDiskHanging() {
        return isDiskHanging;
    }

    /// Makes all later writes and syncs of the running process fail. The next process has a working disk.
    public void failDisk() {
        if (process == null) return;
        hasDiskFailed = true;
        simulation.trace(() -> "the disk of %s is read-only".formatted(this));
        for (var kind : List.of(Kind.WRITE, Kind.SYNC, Kind.DIRECTORY_CHANGE))
            disk.addFault(new SimDiskFault(kind, _ -> true, 1, Integer.MAX_VALUE));
    }

    public boolean hasDiskFailed() {
        return hasDiskFailed;
    }

    /// The address of a port of this host.
    public InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral("10.0." + simulation.site() + "." + number), port);
    }

    /// The running process; null if there is none.
    @Nullable
    public HostProcess process() {
        return process;
    }

    /// Starts an empty process. None may be running.
    public HostProcess startProcess(int loops) {
        if (process != null) throw new IllegalStateException(this + " runs already");
        var started = new HostProcess(this, loops, random.split());
        process = started;
        simulation.setCurrentHost(this);
        return started;
    }

    /// Kills the process like `kill -9`. The operating system closes its connections, and keeps the page cache.
    public void kill() {
        var ended = process;
        if (ended == null) return;
        simulation.trace(() -> this + " is killed");
        process = null;
        ended.end();
        installDisk(disk.afterKill());
        simulation.network().onProcessEnd(ended);
    }

    /// Power failure: the machine reboots at once and has lost its page cache, including data of earlier
    /// processes. Peers are not notified. If the run has no power failures, this only kills the process.
    public void losePower() {
        if (simulation.hasReliablePower()) {
            kill();
            return;
        }
        simulation.trace(() -> this + " loses power");
        var ended = process;
        process = null;
        if (ended != null) ended.end();
        installDisk(disk.afterPowerFailure(namesAreJournaled));
        if (ended != null) simulation.network().onPowerFailure(ended);
    }

    /// How often a failed disk was repaired. What was only in its page cache may be lost.
    public int repairCount() {
        return repairCount;
    }

    private void installDisk(SimDisk next) {
        if (hasDiskFailed || hasSecondDiskFailed) repairCount++;
        hasDiskFailed = false;
        hasSecondDiskFailed = false;
        disk = withTrace(next);
        disk.setCapacity(diskCapacityBytes);
    }

    private static SimDisk withTrace(SimDisk disk) {
        if (LOG.isTraceEnabled()) disk.trace(LOG::trace);
        return disk;
    }

    /// Power failure with loss of the disk. The machine gets an empty one.
    public void loseDisk() {
        losePower();
        simulation.trace(() -> this + " has lost its disk");
        diskCount++;
        installDisk(new SimDisk(clock, random.split()));
    }

    /// Power failure, after which some volumes are restored from a snapshot. That counts as another disk.
    public void restoreDisk(List<Path> volumes, SimDisk snapshot) {
        losePower();
        simulation.trace(() -> "%s has %s restored from a snapshot".formatted(this, volumes));
        diskCount++;
        volumes.forEach(volume -> disk.restore(volume, snapshot));
    }

    /// Swaps the disks of two machines on which no process is running.
    public static void swapDisks(Host first, Host second) {
        if (first.process != null || second.process != null)
            throw new IllegalStateException("a process is using one of the disks");
        var disk = first.disk;
        first.installDisk(second.disk);
        second.installDisk(disk);
    }

    /// The process crashed in a disk operation, as [SimDisk#crashAtChange] requested: either it is killed, or
    /// power fails.
    public void onCrash() {
        if (random.nextBoolean()) kill();
        else losePower();
    }

    /// The process has shut down, and has closed its files.
    public void onProcessExit() {
        var ended = process;
        if (ended == null) return;
        simulation.trace(() -> this + " has stopped");
        process = null;
        ended.end();
        installDisk(disk.afterKill());
        simulation.network().onProcessEnd(ended);
    }

    @Override
    public String toString() {
        return "host " + number;
    }
}
