package io.millrace.quorum.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.quorum.ImmediateController;
import io.millrace.quorum.TimedLoop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// `acme.orders` has one partition on nodes 1 and 2.
class DiskQuotaMonitorTest {

    private static final Uuid ORDERS = new Uuid(7, 7);
    private static final Duration MOMENT = Duration.ofSeconds(2);

    private final TimedLoop loop = new TimedLoop();
    private final MetadataCache metadataCache = new MetadataCache(loop);
    private final ImmediateController controller = new ImmediateController(metadataCache);
    private final Map<Integer, NodeLoad> loads = new HashMap<>();
    private final Map<String, LongSupplier> gauges = new TreeMap<>();
    private int measurements;
    private DiskQuotaMonitor monitor = newMonitor();

    DiskQuotaMonitorTest() {
        execute(new CreateCluster("c"));
        for (int id = 1; id <= 2; id++) {
            execute(new RegisterNode(id, new Uuid(id, 1), new Uuid(id, 2), "", List.of(), true));
            execute(new ActivateNode(id, new Uuid(id, 1)));
            report(id, 0);
        }
        var orders = new NewTopic("acme.orders", ORDERS, 1, 2, List.of(), List.of());
        execute(new CreateTopics(List.of(orders), new CreationDefaults(1, -1), 0, false));
    }

    /// That of a new controller.
    private DiskQuotaMonitor newMonitor() {
        return new DiskQuotaMonitor(
                loop,
                metadataCache,
                _ -> {
                    measurements++;
                    return Promise.completed(Map.copyOf(loads));
                },
                this::tryDecide,
                new GaugeMetrics(),
                new ImageWorker(loop, loop));
    }

    /// The current gauges by name and label.
    private final class GaugeMetrics implements Metrics {

        @Override
        public Counter counter(String name, String help, String... labels) {
            return Metrics.NONE.counter(name, help, labels);
        }

        @Override
        public Timing timing(String name, String help, String... labels) {
            return Metrics.NONE.timing(name, help, labels);
        }

        @Override
        public void gauge(String name, String help, LongSupplier read, String... labels) {
            gauges.put(name + " " + labels[1], read);
        }

        @Override
        public void remove(String name, String... labels) {
            gauges.remove(name + " " + labels[1]);
        }
    }

    private boolean tryDecide(ControllerCommand command, Consumer<ControllerResponse> callback) {
        callback.accept(execute(command));
        return true;
    }

    private ControllerResponse execute(ControllerCommand command) {
        var response = controller.execute(command);
        monitor.onImage(metadataCache.newest());
        return response;
    }

    /// Node `id` reports this size of its replica.
    private void report(int id, long bytes) {
        loads.put(id, new NodeLoad(-1, -1, Map.of(new PartitionId(ORDERS, 0), new PartitionLoad(bytes))));
    }

    private void setQuota(@Nullable Double limit) {
        var change = new QuotaChange(QuotaEntity.ofTopicPrefix("acme."), List.of(new QuotaEdit("disk_bytes", limit)));
        execute(new AlterQuotas(List.of(change), false));
    }

    private Set<String> exceeded() {
        loop.runFor(MOMENT);
        return metadataCache.newest().accessControl().exceededDiskQuotas().all();
    }

    private Map<String, Long> gauges() {
        var values = new TreeMap<String, Long>();
        gauges.forEach((name, read) -> values.put(name, read.getAsLong()));
        return values;
    }

    @Test
    void aQuotaIsExceededUntilThereIsLess() {
        setQuota(1000.0);
        report(1, 999);
        assertEquals(Set.of(), exceeded());
        report(1, 1000);
        assertEquals(Set.of("acme."), exceeded());
        assertEquals(
                Map.of("millrace_disk_quota_bytes acme.", 1000L, "millrace_disk_quota_used_bytes acme.", 1000L),
                gauges());
        report(1, 400);
        assertEquals(Set.of(), exceeded());
        setQuota(300.0);
        assertEquals(Set.of("acme."), exceeded());
        setQuota(500.0);
        assertEquals(Set.of(), exceeded());
    }

    @Test
    void aNewControllerAcceptsProducersOnlyWhenAllNodesHaveReported() {
        setQuota(1000.0);
        report(1, 2000);
        assertEquals(Set.of("acme."), exceeded());
        monitor.stop();
        assertEquals(Map.of(), gauges());
        loads.clear();
        monitor = newMonitor();
        monitor.onImage(metadataCache.newest());
        assertEquals(Set.of("acme."), exceeded(), "nobody has reported");
        report(2, 100);
        assertEquals(Set.of("acme."), exceeded(), "node 1 has not reported");
        report(1, 100);
        assertEquals(Set.of(), exceeded());
    }

    /// A node that has just started reports before its partitions are open.
    @Test
    void producersWaitUntilThePartitionsHaveBeenMeasuredAfterARestart() {
        setQuota(1000.0);
        report(1, 2000);
        assertEquals(Set.of("acme."), exceeded());
        monitor.stop();
        for (int id = 1; id <= 2; id++) loads.put(id, new NodeLoad(-1, -1, Map.of()));
        monitor = newMonitor();
        monitor.onImage(metadataCache.newest());
        assertEquals(Set.of("acme."), exceeded(), "no partition is open");
        report(1, 100);
        report(2, 100);
        assertEquals(Set.of(), exceeded());
    }

    @Test
    void nothingIsMeasuredWithoutDiskQuotas() {
        exceeded();
        assertEquals(0, measurements);
        setQuota(1000.0);
        exceeded();
        assertTrue(measurements > 0);
        setQuota(null);
        exceeded();
        int before = measurements;
        exceeded();
        assertEquals(before, measurements);
        assertEquals(Map.of(), gauges());
    }
}
