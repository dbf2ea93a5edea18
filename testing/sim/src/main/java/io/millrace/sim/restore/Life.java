package io.millrace.sim.restore;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.RemoteLogs;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.net.Loop;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.HostLoop;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.tiering.backup.Backup;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;

/// One cluster from its start to a disaster. Methods run the simulation until their work is done.
final class Life {

    static final int WAIT_MS = 60_000;

    final Site site;
    final Writers writers;

    /// The number of recoveries of its quorum.
    final int generation;

    final Timeline timeline;
    final SiteClient client;
    final SiteAdmin admin;

    private final LastCopyChecker checker;
    private RemoteLogs seenLogs = ClusterImage.EMPTY.remoteLogs();

    Life(Site site, int generation, LastCopyChecker checker, SplittableRandom random) {
        this.site = site;
        this.generation = generation;
        this.checker = checker;
        this.timeline = new Timeline(site.simulation().eventQueue());
        this.client = new SiteClient(site, WAIT_MS);
        this.admin = new SiteAdmin(client);
        this.writers = new Writers(site, random);
        site.simulation().setObserver(new SimulationContext.LoopObserver() {
            @Override
            public void onIteration(HostLoop loop) {
                reportUploads();
            }

            @Override
            public void onIterationAborted(HostLoop loop) {}
        });
    }

    private void reportUploads() {
        var image = site.image();
        if (!image.remoteLogs().changedSince(seenLogs).isEmpty()) checker.onImage(image);
        seenLogs = image.remoteLogs();
    }

    void start() {
        site.start();
        await(
                "the cluster has started",
                () -> site.isReady() && site.image().properties().voters().size() == site.size());
    }

    /// Starts the first node alone, until it has written what is not in the metadata.
    void startRestored(Backup backup, Runnable takeOver) {
        site.start(1);
        await("the first node is active", () -> site.isReady(1));
        var backups = site.tiering(1).backups();
        await(
                "the restore is complete",
                () -> call(backups.loop(), () -> backups.restoreState(backup).result()) instanceof Result.Success<?>);
        takeOver.run();
        await(
                "the controller knows that",
                () -> call(
                                backups.loop(),
                                () -> site.quorum(1).submit(new StoreCommand.CompleteRestore(), backups.loop()))
                        instanceof ControllerResponse.Done);
        start();
    }

    void end() {
        writers.stop();
        for (int id = 1; id <= site.size(); id++) site.host(id).kill();
    }

    /// Creates a topic if it does not exist, and starts its producers.
    void use(String topic) {
        var settings = topic.equals(Writers.TABLE) ? Map.of("cleanup.policy", "compact") : Map.of("retention.ms", "-1");
        await(
                topic + " exists",
                () -> site.image().topic(topic).isPresent()
                        || timeline.await(admin.createTopic(
                                        topic, topic.equals(Writers.PAYMENTS) ? 2 : 1, site.size(), settings))
                                .isOk());
        writers.start(topic);
    }

    void deleteTopic(String name) {
        site.image().topic(name).ifPresent(topic -> {
            checker.onTopicDeleted(topic.id());
            trace("deleting " + name, timeline.await(admin.deleteTopic(topic.id())));
        });
    }

    void deleteOldEvents() {
        site.image()
                .topic(Writers.EVENTS)
                .map(topic -> new PartitionId(topic.id(), 0))
                .ifPresent(partition -> {
                    long before = site.image().remoteLogs().of(partition).endOffset() / 3;
                    checker.onRecordsDeleted(partition, before);
                    trace("deleting before " + before, timeline.await(admin.deleteRecords(Writers.EVENTS, 0, before)));
                });
    }

    /// As `millrace storage discard --missing`. False if it is refused.
    boolean discard() {
        if (!discard(true)) return false;
        checker.onDiscard(site.image());
        return discard(false);
    }

    private boolean discard(boolean isDryRun) {
        return ask(1, new StorageQuery.Discard("", isDryRun, true))
                && topics().stream()
                        .allMatch(topic -> IntStream.rangeClosed(1, site.size())
                                .allMatch(node -> ask(node, new StorageQuery.Discard(topic.name(), isDryRun, true))));
    }

    private boolean ask(int node, StorageQuery.Discard query) {
        long before = checker.givenUpOffsets();
        var outcome = timeline.await(admin.storage(node, query));
        trace(query.toString(), outcome);
        long givenUp = checker.givenUpOffsets() - before;
        if (outcome.found() instanceof StorageAnswer.Discarded discarded && givenUp > discarded.missing())
            throw new InvariantViolation(
                    "O10", "%s gives up %d offsets, but answers %s".formatted(query, givenUp, discarded));
        return outcome.isOk();
    }

    /// What `millrace storage status` says about the first node.
    String problem() {
        return ((StorageAnswer.NodeStatus) timeline.await(admin.storage(1, new StorageQuery.Status()))
                        .value())
                .problem();
    }

    List<Topic> topics() {
        return site.image().topics().stream()
                .filter(topic -> !topic.isInternal())
                .toList();
    }

    /// The committed records of each partition.
    List<PartitionContents> read(Topic topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> {
                    var read = PartitionContents.read(client, topic.name(), index, IsolationLevel.READ_COMMITTED);
                    timeline.runUntilDone(read);
                    if (!read.isDone())
                        throw new InvariantViolation(
                                "O11", "a consumer of %s at %s is stuck".formatted(topic.name(), site));
                    var outcome = read.value();
                    if (!outcome.isOk())
                        throw new InvariantViolation(
                                "O11",
                                "%s-%d cannot be read at %s: %s".formatted(topic.name(), index, site, outcome.error()));
                    return outcome.value();
                })
                .toList();
    }

    <T> T call(Loop loop, Supplier<Promise<T>> work) {
        var result = new Promise<T>();
        loop.execute(() -> work.get().thenAccept(result::complete));
        return timeline.await(result);
    }

    void await(String what, BooleanSupplier condition) {
        if (!timeline.runUntil(WAIT_MS, condition))
            throw new InvariantViolation("L3", "not within the time limit at %s: %s".formatted(site, what));
    }

    private void trace(String what, Outcome<?> outcome) {
        site.simulation().trace(() -> what + ": " + outcome);
    }
}
