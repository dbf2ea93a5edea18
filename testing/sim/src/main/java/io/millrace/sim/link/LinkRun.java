package io.millrace.sim.link;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.host.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// What the clients, the operator and the checks of one [LinkSimulation] share.
final class LinkRun {

    /// How long a step may take once all faults are healed.
    private static final int RECOVERY_TIMEOUT_MS = 60_000;

    final LinkRunSpec spec;
    final Timeline timeline;
    final List<Region> regions;
    final RecordLedger ledger = new RecordLedger();

    /// The number of completed cutovers.
    int term;

    boolean hasFailedOver;
    boolean isForwarding;

    /// Whether the clients have been told to stop.
    private boolean isEnding;

    /// Whether the former source never comes back.
    boolean isStandbyLost;

    long healedAtMs;
    private int busyClients;

    LinkRun(LinkRunSpec spec, Timeline timeline, List<Region> regions) {
        this.spec = spec;
        this.timeline = timeline;
        this.regions = regions;
    }

    /// Where the topics are written.
    Region primary() {
        return regions.get(term % 2);
    }

    Region standby() {
        return other(primary());
    }

    Region other(Region region) {
        return regions.get(1 - regions.indexOf(region));
    }

    List<Region> survivors() {
        return isStandbyLost ? List.of(primary()) : regions;
    }

    /// A client in each region.
    Function<Region, SiteClient> newClients(int patienceMs) {
        var clients = regions.stream()
                .map(region -> new SiteClient(region.site, patienceMs))
                .toList();
        return region -> clients.get(regions.indexOf(region));
    }

    /// Runs `step` until the clients stop, with a random pause after each time.
    void repeat(SplittableRandom random, int maxPauseMs, Supplier<Promise<?>> step) {
        timeline.schedule(random.nextInt(maxPauseMs), () -> {
            if (isEnding) return;
            busyClients++;
            step.get().thenAccept(_ -> {
                busyClients--;
                repeat(random, maxPauseMs, step);
            });
        });
    }

    void stopClients() {
        isEnding = true;
        await("L4", () -> "the clients stop", () -> busyClients == 0);
    }

    /// Runs events until `condition`, which may itself wait, is true.
    void await(String invariant, Supplier<String> what, BooleanSupplier condition) {
        if (!timeline.runUntil(Math.max(0, healedAtMs - timeline.nowMs()) + RECOVERY_TIMEOUT_MS, condition))
            throw new InvariantViolation(invariant, "not within the time limit: " + what.get());
    }

    /// Repeats a request until it succeeds.
    <T> T insist(String what, Supplier<Promise<Outcome<T>>> request) {
        var outcomes = new ArrayList<Outcome<T>>();
        await("K9", () -> what + ": " + outcomes.getLast(), () -> {
            outcomes.add(timeline.await(request.get()));
            return outcomes.getLast().isOk();
        });
        return outcomes.getLast().value();
    }
}
