package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.lead.ShardTiering;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// When uploads stop giving way to producers.
class UrgentUploadTest {

    private static final String TOPIC = "orders";
    private static final int BACKLOG_RECORDS = 200;

    private final TieredCluster cluster = new TieredCluster();

    @Test
    void whileTheLimitOnLossesIsAtStake() {
        cluster.createColdTopic(TOPIC, 1);
        assertFalse(isUrgent());

        slowDownUploads();
        writeBacklog();
        awaitUrgency();

        cluster.heal();
        cluster.await("uploads give way again", () -> !isUrgent());
    }

    @Test
    void alsoUnderANewLeader() {
        cluster.createColdTopic(TOPIC, 1);
        slowDownUploads();
        writeBacklog();

        leader().host().kill();
        cluster.awaitLeader(TOPIC, 3);

        awaitUrgency();
    }

    @Test
    void duringAFlush() {
        beginUploadOfHistory();
        var target = new StorageQuery.Upload.Target(cluster.leader(TOPIC).id(), BACKLOG_RECORDS);
        tiering().context().access().loop().execute(() -> tiering().flush(List.of(target)));
        awaitUrgency();
    }

    @Test
    void whenTheDiskFillsUp() {
        beginUploadOfHistory();
        var disk = leader().host().disk();
        disk.setCapacity(disk.usedBytes() + (1L << 30));
        awaitUrgency();
    }

    private void beginUploadOfHistory() {
        cluster.createTopic(TOPIC, "remote.log.copy.disable=true", "local.retention.ms=-2");
        writeBacklog();
        slowDownUploads();
        cluster.set(TOPIC, "remote.log.copy.disable", "false");
        cluster.nodes.runFor("history is not urgent", 3_000, () -> !isUrgent());
    }

    /// Closed segments, whose slow upload takes much longer than [#awaitUrgency] waits.
    private void writeBacklog() {
        cluster.write(TOPIC, BACKLOG_RECORDS);
        cluster.runFor(500);
        cluster.write(TOPIC, 1);
    }

    private void awaitUrgency() {
        cluster.nodes.await("uploads are urgent", 3_000, this::isUrgent);
    }

    private void slowDownUploads() {
        cluster.fail(TieredCluster.requestsOf(StoreRequest.Method.PUT, ".log"), StoreFault.SLOW);
    }

    private boolean isUrgent() {
        return tiering().context().writer().pace().isSuspended();
    }

    private ShardTiering tiering() {
        var broker = Objects.requireNonNull(TestCluster.process(leader()).brokerRuntime());
        return Objects.requireNonNull(broker.tiering()).of(broker.shards().all().getFirst());
    }

    private ClusterNode leader() {
        return cluster.nodes.node(cluster.nodes.partition(TOPIC).leader());
    }
}
