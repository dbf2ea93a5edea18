package io.millrace.sim.workload.expiry;

import io.millrace.config.TopicSettings;
import io.millrace.sim.workload.TableWriter;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicSpec;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// The clients of a run with short [Timers]: they use a compacted topic as a table, in transactions and without,
/// and commit offsets for it. Whether its replicas agree is checked by the cluster's observer.
public final class ExpiryWorkload implements Workload {

    private static final int REPLICAS = 3;
    private static final int DEFAULT_REPLICAS = -1;

    private final WorkloadContext context;
    private final Timers timers;
    private final TopicAdmin admin;
    private final TopicSpec table;
    private final List<Workload> clients = new ArrayList<>();
    private boolean isFinishing;

    public ExpiryWorkload(WorkloadContext context, Timers timers) {
        this.context = context;
        this.timers = timers;
        this.admin = new TopicAdmin(context.newClient());

        var random = context.random();
        var settings = new TreeMap<String, String>();
        boolean deletesByAge = random.nextInt(3) == 0;
        settings.put(TopicSettings.CLEANUP_POLICY.name(), deletesByAge ? "compact,delete" : "compact");
        if (deletesByAge) settings.put(TopicSettings.RETENTION.name(), Integer.toString(random.nextInt(3_000, 25_000)));
        this.table = new TopicSpec(
                "table", 1 + random.nextInt(2), context.isGrowing() ? DEFAULT_REPLICAS : REPLICAS, settings);
    }

    @Override
    public void start() {
        admin.client().loop().execute(() -> admin.create(table).thenAccept(this::startClients));
    }

    private void startClients(Uuid topicId) {
        for (int i = context.random().nextInt(2); i >= 0; i--) {
            var client = context.newClient();
            clients.add(new IdleProducerWorkload(client, new TableWriter(client, table, topicId), timers));
        }
        for (int i = context.random().nextInt(3); i > 0; i--) {
            var client = context.newClient();
            clients.add(
                    new IdleTransactionsWorkload(client, new TableWriter(client, table, topicId), timers, "idle " + i));
        }
        if (context.random().nextBoolean())
            clients.add(new OffsetExpiryWorkload(context.newClient(), table.name(), timers));
        clients.forEach(Workload::start);
        if (isFinishing) finish();
    }

    @Override
    public void finish() {
        isFinishing = true;
        clients.forEach(Workload::finish);
    }

    @Override
    public boolean isFinished() {
        return !clients.isEmpty() && clients.stream().allMatch(Workload::isFinished);
    }

    @Override
    public String toString() {
        return "the clients of %s: %s"
                .formatted(
                        table,
                        clients.stream().filter(client -> !client.isFinished()).toList());
    }
}
