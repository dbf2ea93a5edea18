package io.millrace.sim.host;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the hosts of one simulation share: time, the network, the Raft quorum, and which faults this run has.
///
/// With several clusters, each is at a *site* with a context of its own. Sites share only the time and the
/// [WideAreaNetwork].
public final class SimulationContext {

    private static final int MAX_EPOCHS_LEFT = 30;
    private static final int MAX_RESERVE_BYTES = 15_000;

    private final EventQueue eventQueue;
    private final WideAreaNetwork wideArea;
    private final int site;
    private final HostNetwork network;
    private final SimRaft raft;
    private final Map<Long, StateChecker> imageCheckers = new HashMap<>();
    private final boolean hasReliablePower;
    private final boolean hasReliableDisks;
    private final short firstProducerEpoch;
    private final int reserveBytes;
    private String clusterId;
    private int producerCount;
    private final @Nullable Consumer<String> trace;
    private @Nullable LoopObserver observer;
    private Runnable powerFailureOfAll = () -> {};
    private @Nullable Host currentHost;
    private boolean isHealed;
    private boolean hasDiskStalls = true;

    /// @param trace receives a line for each event of interest; null for none
    public SimulationContext(SplittableRandom random, @Nullable Consumer<String> trace) {
        this(random, trace, new EventQueue(), new WideAreaNetwork());
    }

    private SimulationContext(
            SplittableRandom random,
            @Nullable Consumer<String> trace,
            EventQueue eventQueue,
            WideAreaNetwork wideArea) {
        this.eventQueue = eventQueue;
        this.wideArea = wideArea;
        this.site = wideArea.sites().size();
        this.clusterId = site == 0 ? "sim" : "sim-" + siteName();
        this.trace = trace;
        this.hasReliablePower = random.nextInt(4) == 0;
        this.hasReliableDisks = random.nextBoolean();
        this.network = new HostNetwork(this, random.split());
        this.raft = new SimRaft(this, random.split());
        this.firstProducerEpoch =
                (short) (random.nextInt(6) == 0 ? Short.MAX_VALUE - 1 - random.nextInt(MAX_EPOCHS_LEFT) : 0);
        this.reserveBytes = random.nextBoolean() ? random.nextInt(MAX_RESERVE_BYTES) : 0;
        wideArea.sites().add(network);
    }

    /// Adds a site for another cluster.
    public SimulationContext newSite(SplittableRandom random) {
        return new SimulationContext(random, trace, eventQueue, wideArea);
    }

    /// The number of this site, from 0.
    public int site() {
        return site;
    }

    /// `A` for the first site, `B` for the second.
    public String siteName() {
        return Character.toString('A' + site);
    }

    /// The id of the cluster at this site.
    public String clusterId() {
        return clusterId;
    }

    /// For a site that continues the cluster of another site. Before any node starts.
    public void setClusterId(String clusterId) {
        this.clusterId = clusterId;
    }

    public WideAreaNetwork wideArea() {
        return wideArea;
    }

    private SimulationContext firstSite() {
        return wideArea.sites().getFirst().simulation();
    }

    public EventQueue eventQueue() {
        return eventQueue;
    }

    public HostNetwork network() {
        return network;
    }

    public SimRaft raft() {
        return raft;
    }

    /// Compares the cluster images of all nodes that have the same last fork.
    public StateChecker imageChecker(long forkId) {
        return imageCheckers.computeIfAbsent(forkId, _ -> new StateChecker("M2", "the cluster's image"));
    }

    /// Whether this run has no power failures.
    public boolean hasReliablePower() {
        return hasReliablePower;
    }

    /// Whether this run never loses a disk. In other runs, clients rely only on records that are on more than one
    /// disk.
    public boolean hasReliableDisks() {
        return hasReliableDisks;
    }

    /// The first epoch of transactional producers. In some runs the epochs are nearly exhausted.
    public short firstProducerEpoch() {
        return firstProducerEpoch;
    }

    /// Disk space that is reserved: produce requests are refused when less is free.
    public int reserveBytes() {
        return reserveBytes;
    }

    /// Returns a number for a new producer, unique in this run.
    public int nextProducerNumber() {
        return ++producerCount;
    }

    /// Called after every iteration of every event loop, to check invariants.
    public interface LoopObserver {

        /// The loop has finished its iteration.
        void onIteration(HostLoop loop);

        /// The process crashed in the middle of this iteration.
        void onIterationAborted(HostLoop loop);
    }

    /// Sets the observer of all event loops.
    public void setObserver(@Nullable LoopObserver observer) {
        this.observer = observer;
    }

    /// Sets the action that simulates a power failure of all hosts.
    public void setPowerFailureOfAll(Runnable powerFailureOfAll) {
        this.powerFailureOfAll = powerFailureOfAll;
    }

    /// Call this when a client has received an acknowledgement of durable data. Sometimes all hosts then lose
    /// power.
    ///
    /// @param perPowerFailure the average number of acknowledgements per power failure
    public void onAcknowledged(SplittableRandom random, int perPowerFailure) {
        if (random.nextInt(perPowerFailure) == 0) eventQueue.schedule(0, powerFailureOfAll);
    }

    /// The end of all faults; clients must not cause any either.
    public void heal() {
        isHealed = true;
    }

    public boolean isHealed() {
        return isHealed;
    }

    /// From now on no disk stalls. Otherwise a task of a healthy disk may take more than half a second.
    public void endDiskStalls() {
        hasDiskStalls = false;
    }

    boolean hasDiskStalls() {
        return hasDiskStalls;
    }

    /// A loop has finished an iteration.
    void onIteration(HostLoop loop) {
        if (observer != null) observer.onIteration(loop);
    }

    /// The process of a loop crashed in the middle of an iteration.
    void onIterationAborted(HostLoop loop) {
        if (observer != null) observer.onIterationAborted(loop);
    }

    public void trace(Supplier<String> what) {
        if (trace != null) trace.accept(withTime(what.get()));
    }

    /// Sets the host on which the current event happens.
    void setCurrentHost(Host currentHost) {
        firstSite().currentHost = currentHost;
    }

    /// The simulated time and the host of the current event.
    public String timeAndHost() {
        var host = firstSite().currentHost;
        return (host == null ? this : host.simulation()).withTime(String.valueOf(host));
    }

    private String withTime(String what) {
        return "%9.3f  %s"
                .formatted(
                        eventQueue.elapsedMs() / 1e3, wideArea.sites().size() == 1 ? what : siteName() + ": " + what);
    }
}
