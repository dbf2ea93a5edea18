package io.millrace.sim.split;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Simulation;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.cluster.SiteFaults;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.workload.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Simulates a topic that grows in key order two or three times, in most runs under faults. Four kinds of
/// producers write to it. Groups of both protocols and an ordered queue read it, some slowly, and a new group at
/// the end.
public final class SplitSimulation implements Simulation {

    static final String TOPIC = "orders";
    static final int PATIENCE_MS = 4_000;

    private static final int MAX_PARTITIONS = 12;
    private static final int DEADLINE_MS = 180_000;
    private static final String QUEUE = "queue";

    private final SplittableRandom random;
    private final SimulationContext simulation;
    private final Timeline timeline;
    private final Site site;
    private final SiteFaults faults;
    private final SiteAdmin admin;
    private final KeyLedger ledger = new KeyLedger();
    private final List<Reader> readers = new ArrayList<>();
    private final boolean hasFaults;
    private int partitions;

    /// @param trace receives a line for each event of interest; null for none
    public SplitSimulation(long seed, @Nullable Consumer<String> trace) {
        random = new SplittableRandom(seed);
        simulation = new SimulationContext(random.split(), trace);
        timeline = new Timeline(simulation.eventQueue());
        site = new Site(simulation, 3, 1 + random.nextInt(2), Timers.dormancy(seed), random.split());
        faults = new SiteFaults(site, null, random.split());
        admin = new SiteAdmin(new SiteClient(site, PATIENCE_MS));
        hasFaults = random.nextInt(8) > 0;
        partitions = 1 + random.nextInt(3);
    }

    @Override
    public void run() {
        site.watchLogs(() -> {
            prepare();
            var producers = Stream.of(KeyedProducer.Kind.values())
                    .map(kind -> new KeyedProducer(kind, site, ledger, random.split()))
                    .toList();
            startReaders();
            int faultsFromMs = random.nextInt(4_000);
            int faultsUntilMs = faultsFromMs + 3_000 + random.nextInt(10_000);
            long endMs = timeline.nowMs() + faultsUntilMs;
            if (hasFaults) timeline.schedule(faultsFromMs, faults::startFaults);
            timeline.schedule(faultsUntilMs, faults::heal);
            while (2 * partitions <= MAX_PARTITIONS) grow();
            timeline.runFor(Math.max(2_000, endMs - timeline.nowMs()));
            await(
                    "N3",
                    () -> "a producer is stuck",
                    () -> producers.stream().filter(KeyedProducer::stop).count() == producers.size());
            check();
        });
    }

    private void prepare() {
        if (!hasFaults) simulation.endDiskStalls();
        site.start();
        faults.startRestarts();
        await(
                "N3",
                () -> "the cluster does not start",
                () -> site.isReady() && site.image().properties().voters().size() == 3);
        insist(
                () -> admin.createTopic(TOPIC, partitions, 3, Map.of(TopicSettings.KEEP_ORDER.name(), "true")),
                Errors.TOPIC_ALREADY_EXISTS);
        for (var setting : List.of(
                "share.order=key",
                "share.auto.offset.reset=earliest",
                "share.delivery.count.limit=10",
                "share.isolation.level=read_committed")) {
            var parts = setting.split("=", 2);
            insist(() -> admin.setConfig(ConfigResource.Type.GROUP, QUEUE, parts[0], parts[1]), Errors.NONE);
        }
    }

    /// The consumer groups have read the topic before, and would skip records of partitions without an offset.
    private void startReaders() {
        for (var group : List.of("classic", "consumer", QUEUE)) {
            var spec = new Reader.Spec(group, topic().id(), random.nextInt(3) == 0 ? 4_000 : 400, ledger);
            if (!group.equals(QUEUE)) insist(() -> admin.client().commit(group, TOPIC, 0, 0), Errors.NONE);
            for (int i = random.nextInt(2); i >= 0; i--)
                readers.add(
                        group.equals(QUEUE)
                                ? new QueueReader(spec, site, random.split())
                                : new GroupReader(spec, group.equals("classic"), partitions, site, random.split()));
        }
        readers.forEach(Reader::start);
    }

    private void grow() {
        timeline.runFor(random.nextInt(5_000));
        partitions *= 6 * partitions <= MAX_PARTITIONS || 3 * partitions == MAX_PARTITIONS ? 2 + random.nextInt(2) : 2;
        simulation.trace(() -> "the topic grows to " + partitions);
        insist(() -> admin.setPartitionCount(TOPIC, partitions), Errors.INVALID_PARTITIONS);
    }

    /// Readers that had a child before a late batch may get that batch out of order, but only if it is reported.
    private void check() {
        var again = new GroupReader(
                new Reader.Spec("again", topic().id(), 100, ledger),
                random.nextBoolean(),
                MAX_PARTITIONS,
                site,
                random.split());
        again.start();
        readers.add(again);
        readers.forEach(Reader::catchUp);
        for (var reader : readers) {
            var group = reader.spec.group();
            await(
                    "N2",
                    () -> "%s lacks %s; %s".formatted(group, ledger.missing(group), topic().splits()),
                    () -> ledger.missing(group).isEmpty());
            ledger.checkOrder(group, partition -> reader != again && hasLateBatch(partition));
        }
        if (!hasFaults && IntStream.range(0, partitions).anyMatch(this::hasLateBatch))
            throw new InvariantViolation("N4", "a batch is late without any fault: " + topic().splits());
    }

    private boolean hasLateBatch(int partition) {
        return topic().splits().of(partition).stream().anyMatch(split -> split.lateBatches() > 0);
    }

    private Topic topic() {
        return site.image().topic(TOPIC).orElseThrow();
    }

    /// @param ifRepeated the error that says that an earlier attempt has succeeded
    private <T> void insist(Supplier<Promise<Outcome<T>>> request, Errors ifRepeated) {
        await(
                "N3",
                () -> "a request fails: " + timeline.await(request.get()),
                () -> List.of(Errors.NONE, ifRepeated)
                        .contains(timeline.await(request.get()).error()));
    }

    private void await(String invariant, Supplier<String> problem, BooleanSupplier condition) {
        if (!timeline.runUntil(DEADLINE_MS, () -> {
            faults.electIfNeeded();
            return condition.getAsBoolean();
        })) throw new InvariantViolation(invariant, problem.get());
    }

    @Override
    public String timeAndHost() {
        return simulation.timeAndHost();
    }

    @Override
    public long hash() {
        return simulation.eventQueue().hash();
    }
}
