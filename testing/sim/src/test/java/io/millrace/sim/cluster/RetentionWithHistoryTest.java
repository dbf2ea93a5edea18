package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.sim.store.StoreFault;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// With a history, retention deletes only what the store has, unless space is short.
@Tag("full")
class RetentionWithHistoryTest {

    private final TieredCluster cluster = new TieredCluster(
            new TieringConfig.Limits(100_000, Long.MAX_VALUE, Long.MAX_VALUE),
            Duration.ofDays(1),
            _ -> StoreFault.NONE);

    @Test
    void retentionWaitsWhileTheStoreIsDown() {
        cluster.createTopic("orders", "retention.ms=1000");
        cluster.fail(_ -> true, StoreFault.DROPPED);
        cluster.write("orders", 3);
        assertRecordsStay(70_000);

        cluster.heal();
        cluster.await("the records expire", () -> cluster.remote("orders").startOffset() == 3);
        assertFalse(cluster.objects().isEmpty(), "the history has them");
    }

    @Test
    void retentionWaitsWhileTheStoreIsComparedAgain() {
        cluster.createTopic("orders", "retention.ms=1000");
        cluster.runFor(16_000); // the leader is not starting any more
        cluster.fail(
                request -> request.node() == 2 && request.key().startsWith(ObjectKeys.BACKUPS), StoreFault.THROTTLED);
        var broker = Objects.requireNonNull(
                TestCluster.process(cluster.nodes.node(2)).brokerRuntime());
        var tiering = Objects.requireNonNull(broker.tiering()).forQueries();
        tiering.loops().all().getFirst().context().access().holds().compareAgain();
        cluster.write("orders", 3);
        assertRecordsStay(5_000);
    }

    @Test
    void retentionGoesOnWhenTheDiskIsShort() {
        cluster.createTopic("orders", "retention.ms=1000");
        cluster.fail(_ -> true, StoreFault.DROPPED);
        cluster.write("orders", 3);
        assertRecordsStay(10_000);

        // far more than the reserve is left, but less than a tenth of the disk
        var disk = cluster.nodes
                .node(cluster.nodes.partition("orders").leader())
                .host()
                .disk();
        disk.setCapacity(disk.totalBytes(ClusterNode.DATA_DIR) / 100);
        cluster.await("the records expire", () -> cluster.remote("orders").startOffset() == 3);
    }

    @Test
    void retentionGoesOnWhenTheDiskOfAFollowerIsFull() {
        cluster.createTopic("orders", "retention.ms=1000");
        cluster.fail(_ -> true, StoreFault.DROPPED);
        cluster.write("orders", 3);
        int follower = cluster.nodes.partition("orders").leader() == 2 ? 3 : 2;
        cluster.nodes.node(follower).host().disk().setCapacity(1);
        // for so long, the node might only be stopping
        assertRecordsStay(55_000);

        cluster.runFor(10_000);
        cluster.await("the records expire", () -> cluster.remote("orders").startOffset() == 3);
        cluster.await(
                "the follower deletes them",
                () -> cluster.replica("orders", follower)
                        .filter(replica -> replica.logStartOffset() == 3)
                        .isPresent());
    }

    @Test
    void retentionGoesOnWhenADiskQuotaIsExceeded() {
        cluster.createTopic("orders", "retention.ms=1000");
        cluster.fail(_ -> true, StoreFault.DROPPED);
        cluster.write("orders", 3);
        assertRecordsStay(10_000);

        var quota = new QuotaChange(QuotaEntity.ofTopicPrefix("ord"), List.of(new QuotaEdit(DiskQuota.NAME, 1.0)));
        cluster.submit(new AlterQuotas(List.of(quota), false));
        cluster.await("the records expire", () -> cluster.remote("orders").startOffset() == 3);
    }

    private void assertRecordsStay(int ms) {
        cluster.runFor(ms);
        assertEquals(0, cluster.remote("orders").startOffset());
    }
}
