package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.retention.HeldRecords;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Retention and compaction spare the unfinished jobs of a queue without workers, on the disks and in the store.
@Tag("full")
class KeptJobsTest {

    private static final String TOPIC = "orders";
    private static final String QUEUE = "packers";
    private static final int JOBS = 30;

    /// Several times what retention and compaction take.
    private static final int WAIT_MS = 10_000;

    private final TieredCluster cluster = new TieredCluster();

    @ParameterizedTest
    @CsvSource({
        "true, log.retention.ms",
        "false, log.retention.ms",
        "true, log.retention.bytes",
        "false, log.retention.bytes"
    })
    void aDefaultRetentionStopsAtTheFirstUnfinishedJobOfAnyQueue(boolean isTiered, String limit) {
        createQueue("remote.storage.enable=" + isTiered);
        addQueue("audit");
        writeJobs();
        finishBefore("audit", JOBS);
        if (isTiered) cluster.awaitCold(TOPIC);
        set(ConfigResource.ALL_BROKERS, limit, "1");
        cluster.runFor(WAIT_MS);
        assertEquals(0, start());
        assertEquals(Optional.of(new HeldRecords(QUEUE, JOBS)), held());

        finishBefore(QUEUE, 20);
        cluster.await("finished jobs go", () -> start() > 0);
        int leader = cluster.nodes.partition(TOPIC).leader();
        cluster.nodes.node(leader).host().kill();
        cluster.awaitLeader(TOPIC, 5 - leader);
        cluster.runFor(WAIT_MS);
        assertTrue(start() <= 20, "the log starts at " + start());
        assertEquals(TieredUploadTest.offsets(20, JOBS), cluster.client.readAll(TOPIC, 20));

        set(ConfigResource.group(QUEUE), "share.queue.topics", "");
        cluster.await("the topic is released", () -> start() > 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChosenRetentionMakesDeadLettersFirst(boolean isTiered) {
        createQueue("remote.storage.enable=" + isTiered);
        cluster.createTopic("dlq.dead", "errors.deadletterqueue.group.enable=false");
        set(ConfigResource.group(QUEUE), "errors.deadletterqueue.topic.name", "dlq.dead");
        writeJobs();
        finishBefore(QUEUE, 5);
        if (isTiered) cluster.awaitCold(TOPIC);
        cluster.set(TOPIC, "retention.ms", "1000");
        cluster.runFor(WAIT_MS);
        assertTrue(start() <= 5, "the dead letters are refused, but the log starts at " + start());

        cluster.set("dlq.dead", "errors.deadletterqueue.group.enable", "true");
        cluster.await("the jobs go", () -> start() == JOBS);
        assertEquals(JOBS - 5, cluster.leader("dlq.dead").highWatermark());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void compactionStopsAtTheFirstUnfinishedJob(boolean isTiered) {
        createQueue("remote.storage.enable=" + isTiered, "cleanup.policy=compact", "min.cleanable.dirty.ratio=0");
        writeJobs();
        cluster.runFor(2 * WAIT_MS);
        assertEquals(TieredUploadTest.offsets(0, JOBS), cluster.client.readAll(TOPIC, 0));
        assertEquals(Optional.of(new HeldRecords(QUEUE, JOBS)), held());

        finishBefore(QUEUE, 20);
        cluster.runFor(2 * WAIT_MS);
        var left = cluster.client.readAll(TOPIC, 0);
        assertTrue(left.size() < JOBS && left.containsAll(TieredUploadTest.offsets(20, JOBS)), left::toString);
    }

    /// Six segments, with one key.
    private void writeJobs() {
        for (int i = 1; i <= JOBS; i++) {
            cluster.write(TOPIC, new BatchBuilder(), "same");
            if (i % 5 == 0) cluster.runFor(1_000);
        }
    }

    private Optional<HeldRecords> held() {
        return cluster.leader(TOPIC).deletions().consumed().held();
    }

    private long start() {
        return cluster.leader(TOPIC).logStartOffset();
    }

    private void createQueue(String... settings) {
        cluster.createTopic(TOPIC, settings);
        cluster.nodes.createTopic(TopicNameRules.SHARE_GROUP_STATE, List.of(1));
        addQueue(QUEUE);
    }

    private void addQueue(String queue) {
        set(ConfigResource.group(queue), "share.queue.topics", TOPIC);
    }

    private void set(ConfigResource resource, String name, String value) {
        var edits = new ConfigEdits(resource, List.of(new ConfigEdit(name, Op.SET, value)));
        cluster.submit(new AlterConfigs(List.of(edits), false));
        cluster.await(
                name + " is set",
                () -> value.equals(cluster.nodes.image().config(resource).get(name)));
    }

    private void finishBefore(String queue, long offset) {
        var broker = Objects.requireNonNull(
                TestCluster.process(cluster.nodes.node(1)).brokerRuntime());
        var shard = broker.shards().all().getFirst();
        var key = new SharePartition(queue, cluster.leader(TOPIC).topicId(), 0);
        var done = new Promise<Errors>();
        shard.loop()
                .execute(() ->
                        broker.shares().stateStore().reset(shard, key, offset).thenAccept(done::complete));
        cluster.await("the progress is stored", done::isDone);
        assertEquals(Errors.NONE, done.value());
    }
}
