package io.millrace.sim.store;

import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.scenario.EventProbabilities;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Draws the faults of a store, with another mix in each run. The store changes between calm periods, periods in
/// which a part of the requests fails or is answered falsely, and outages for one node or for all.
public final class RandomStoreFaults {

    private static final int MAX_PERIOD_MS = 4_000;
    private static final List<StoreFault> OUTAGES =
            List.of(StoreFault.THROTTLED, StoreFault.DENIED, StoreFault.DROPPED, StoreFault.LATE);

    private static final List<StoreFault> LIES =
            List.of(StoreFault.CORRUPTED, StoreFault.HIDDEN, StoreFault.IGNORED, StoreFault.TRUNCATED);
    private static final int REQUESTS_PER_LIE = 5;

    private final SimulationContext simulation;
    private final SimBucket bucket;
    private final SplittableRandom random;
    private final int nodes;
    private final EventProbabilities<StoreFault> probabilities;
    private boolean isOver;

    public RandomStoreFaults(SimulationContext simulation, SimBucket bucket, int nodes, SplittableRandom random) {
        this.simulation = simulation;
        this.bucket = bucket;
        this.nodes = nodes;
        this.random = random;
        var weights = new EnumMap<StoreFault, Integer>(StoreFault.class);
        for (var fault : StoreFault.values()) weights.put(fault, 1);
        this.probabilities = new EventProbabilities<>(random, weights, Set.of(StoreFault.NONE));
    }

    /// Begins the next period.
    public void start() {
        if (isOver) return;
        switch (random.nextInt(8)) {
            case 0 -> beginOutage();
            case 1 -> beginOutageFor(1 + random.nextInt(nodes));
            case 2, 3 -> failSome(2 + random.nextInt(10));
            case 4, 5 -> lie(LIES.get(random.nextInt(LIES.size())));
            default -> calmDown();
        }
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(MAX_PERIOD_MS)), this::start);
    }

    private void beginOutage() {
        var fault = OUTAGES.get(random.nextInt(OUTAGES.size()));
        simulation.trace(() -> "the store is down: " + fault);
        bucket.setFaults(_ -> fault);
    }

    private void beginOutageFor(int node) {
        var fault = OUTAGES.get(random.nextInt(OUTAGES.size()));
        simulation.trace(() -> "the store is down for node %d: %s".formatted(node, fault));
        bucket.setFaults(request -> request.node() == node ? fault : StoreFault.NONE);
    }

    private void failSome(int oneIn) {
        simulation.trace(() -> "one in %d requests to the store has a fault".formatted(oneIn));
        bucket.setFaults(_ -> random.nextInt(oneIn) == 0 ? probabilities.draw() : StoreFault.NONE);
    }

    private void lie(StoreFault fault) {
        simulation.trace(() -> "one in %d requests to the store is %s".formatted(REQUESTS_PER_LIE, fault));
        bucket.setFaults(_ -> random.nextInt(REQUESTS_PER_LIE) == 0 ? fault : StoreFault.NONE);
    }

    private void calmDown() {
        simulation.trace(() -> "the store works");
        bucket.setFaults(_ -> StoreFault.NONE);
    }

    /// Ends the periods with an outage that lasts until [#heal].
    public void stayDown() {
        isOver = true;
        beginOutage();
    }

    /// Ends all faults. Late requests still arrive.
    public void heal() {
        isOver = true;
        calmDown();
    }
}
