package io.millrace.sim.rollback;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.Timeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Starts and stops nodes, and changes topics. Methods run the simulation until their work is done; a change may fail.
final class Operator {

    static final String ORDERS = "orders";

    /// Its retention is short, until [#raiseRetention].
    static final String AUDIT = "audit";

    static final int RETENTION_MS = 8_000;

    private static final int WAIT_MS = 90_000;
    private static final int RESTART_DELAY_MS = 500;

    private final Site site;
    private final Timeline timeline;
    private final SiteAdmin admin;
    private final SplittableRandom random;

    /// These nodes are started again when their process ends.
    private final Set<Integer> running = new TreeSet<>();

    Operator(Site site, SplittableRandom random) {
        this.site = site;
        this.timeline = new Timeline(site.simulation().eventQueue());
        this.admin = new SiteAdmin(new SiteClient(site, 2_000));
        this.random = random;
        supervise();
    }

    private void supervise() {
        timeline.schedule(RESTART_DELAY_MS, this::supervise);
        for (int id : running) {
            site.start(id);
            var reason = site.quorum(id).peers().removed();
            if (reason.isDone()) throw new InvariantViolation("L3", reason.join());
        }
    }

    static List<Topic> topics(ClusterImage image) {
        return image.topics().stream()
                .filter(topic -> !topic.isInternal())
                .sorted(Comparator.comparing(Topic::name))
                .toList();
    }

    void start(Collection<Integer> nodes) {
        running.addAll(nodes);
    }

    /// In order, or by a power failure.
    void stop(Collection<Integer> nodes) {
        running.removeAll(nodes);
        if (random.nextInt(3) == 0) {
            nodes.forEach(site::shutDown);
            timeline.runUntil(
                    3_000, () -> nodes.stream().allMatch(id -> site.host(id).process() == null));
        }
        for (int id : nodes) site.host(id).losePower();
    }

    void create(String topic, int replicas) {
        var settings = Map.of("retention.ms", topic.equals(AUDIT) ? "" + RETENTION_MS : "-1", "segment.ms", "3000");
        run("creating " + topic, admin.createTopic(topic, 1, replicas, settings));
    }

    boolean raiseRetention() {
        return run("raising the retention", admin.setConfig(AUDIT, "retention.ms", "-1"));
    }

    /// Makes a random change, and lets clients write.
    void change() {
        var topics = topics(site.image());
        if (topics.isEmpty() || running.isEmpty()) return;
        var topic = topics.get(random.nextInt(topics.size()));
        switch (random.nextInt(6)) {
            case 0 -> create("topic-" + timeline.nowMs(), 1 + random.nextInt(running.size()));
            case 1 -> grow(topic);
            default -> move(topic.name());
        }
        timeline.runFor(random.nextInt(2_500));
    }

    /// Adds a partition, and moves it so that it gets a later leader epoch.
    private void grow(Topic topic) {
        int added = topic.partitions().size();
        if (run("growing " + topic.name(), admin.setPartitionCount(topic.name(), added + 1))) move(topic.name(), added);
    }

    /// Adds the partitions again that a restore has taken away.
    void repeatGrowths(ClusterImage before) {
        for (var topic : topics(before)) {
            int count = topic.partitions().size();
            if (site.image()
                    .topic(topic.id())
                    .filter(now -> now.partitions().size() < count)
                    .isPresent())
                run("growing " + topic.name() + " again", admin.setPartitionCount(topic.name(), count));
        }
    }

    /// Begins to move the first partition to some of the nodes that run.
    void move(String topic) {
        move(topic, 0);
    }

    private void move(String topic, int partition) {
        var nodes = new ArrayList<>(running);
        Collections.shuffle(nodes, random);
        var replicas = nodes.subList(0, 1 + random.nextInt(nodes.size()));
        run("moving %s-%d to %s".formatted(topic, partition, replicas), admin.move(topic, partition, replicas));
    }

    /// Moves the first partition to all nodes that run, as the balancer replaces a lost node.
    void moveToAll(String topic) {
        run("moving %s to %s".formatted(topic, running), admin.move(topic, 0, List.copyOf(running)));
    }

    private <T> boolean run(String what, Promise<Outcome<T>> request) {
        var outcome = timeline.await(request);
        site.simulation().trace(() -> what + ": " + outcome.error());
        return outcome.isOk();
    }

    void await(String what, BooleanSupplier condition) {
        if (!timeline.runUntil(WAIT_MS, condition))
            throw new InvariantViolation(
                    "L3", "not within the time limit: %s; %s".formatted(what, topics(site.image())));
    }
}
