package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.host.WideAreaNetwork;
import io.millrace.sim.store.SimBucket;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Simulated clusters without random faults, for tests that go step by step. Time passes only while a test waits.
/// `-Dsim.trace=true` prints the events.
public final class TestSites {

    private static final int TIMEOUT_MS = 60_000;

    private final SplittableRandom random;
    private final SimulationContext first;
    private final Timeline timeline;
    private final List<Site> sites = new ArrayList<>();

    public TestSites(long seed) {
        random = new SplittableRandom(seed);
        first = new SimulationContext(random.split(), Boolean.getBoolean("sim.trace") ? System.out::println : null);
        timeline = new Timeline(first.eventQueue());
    }

    public TestSite start(int nodes) {
        return start(nodes, Map.of());
    }

    /// Starts another cluster, with two event loops on each node.
    public TestSite start(int nodes, Map<String, String> serverSettings) {
        var simulation = sites.isEmpty() ? first : first.newSite(random.split());
        simulation.endDiskStalls();
        var site = new Site(simulation, nodes, 2, serverSettings, random.split());
        return start(site);
    }

    /// Starts the first cluster with only one of its nodes.
    public TestSite startFirstNode(int nodes, Map<String, String> serverSettings) {
        first.endDiskStalls();
        var site = new Site(first, nodes, 2, serverSettings, random.split());
        sites.add(site);
        site.start(1);
        until("the first node is ready", () -> site.isReady(1));
        return new TestSite(this, site);
    }

    /// Starts the first cluster, with an object store.
    public TestSite start(int nodes, SimBucket bucket, TieringConfig config) {
        first.endDiskStalls();
        return start(Site.on(bucket, config, 0, first, nodes, random.split()));
    }

    private TestSite start(Site site) {
        sites.add(site);
        site.start();
        until(
                "the cluster has started",
                () -> site.isReady()
                        && (site.size() < 3
                                || site.image().properties().voters().size() >= 3));
        return new TestSite(this, site);
    }

    /// Cuts the network between two clusters. Their own clients still reach them.
    public void cut(TestSite one, TestSite other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    public void cutOneWay(TestSite from, TestSite to) {
        first.wideArea()
                .cut(
                        from.site.simulation().site(),
                        WideAreaNetwork.ANY_HOST,
                        to.site.simulation().site(),
                        WideAreaNetwork.ANY_HOST);
    }

    /// Ends all cuts, also those within clusters.
    public void heal() {
        first.wideArea().heal();
        sites.forEach(site -> site.simulation().network().heal());
    }

    public long nowMs() {
        return timeline.nowMs();
    }

    public void runFor(long ms) {
        sites.getFirst().watchLogs(() -> timeline.runFor(ms));
    }

    public <T> T await(Promise<T> promise) {
        sites.getFirst().watchLogs(() -> timeline.await(promise));
        return promise.value();
    }

    /// Waits for a request that must succeed.
    public <T> T ok(Promise<Outcome<T>> promise) {
        return await(promise).value();
    }

    /// Waits for up to a minute. The condition may send requests.
    public void until(String what, BooleanSupplier condition) {
        sites.getFirst().watchLogs(() -> assertTrue(timeline.runUntil(TIMEOUT_MS, condition), what));
    }

    /// Waits for a value that meets the condition, and returns it. A failure shows the last value.
    public <T> T until(Supplier<T> actual, Predicate<T> condition) {
        var last = new AtomicReference<T>();
        sites.getFirst()
                .watchLogs(() -> assertTrue(
                        timeline.runUntil(TIMEOUT_MS, () -> condition.test(last.updateAndGet(_ -> actual.get()))),
                        () -> "still " + last.get()));
        return Objects.requireNonNull(last.get());
    }

    public <T> void untilEquals(T expected, Supplier<T> actual) {
        until(actual, expected::equals);
    }
}
