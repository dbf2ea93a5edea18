package io.millrace.sim.workload.mix;

import io.millrace.config.ConfigKey;
import io.millrace.config.TopicSettings;
import io.millrace.sim.workload.AlterTopicWorkload;
import io.millrace.sim.workload.ConsumeWorkload;
import io.millrace.sim.workload.DeleteRecordsWorkload;
import io.millrace.sim.workload.LossyTopicWorkload;
import io.millrace.sim.workload.NonIdempotentProduceWorkload;
import io.millrace.sim.workload.ProduceWorkload;
import io.millrace.sim.workload.TieringSwitchWorkload;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicSpec;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.TopicWorkload.WorkloadFactory;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.expiry.ExpiryWorkload;
import io.millrace.sim.workload.group.ConsumerGroupWorkload;
import io.millrace.sim.workload.share.QueueWorkload;
import io.millrace.sim.workload.share.ShareGroupSpec;
import io.millrace.sim.workload.share.ShareGroupWorkload;
import io.millrace.sim.workload.share.ShareTopicWorkload;
import io.millrace.sim.workload.txn.BankWorkload;
import io.millrace.sim.workload.txn.OpenTransactionsWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// The workloads of a run with an object store. All their topics are tiered, by the settings of the nodes. A run
/// is short, so administrators act more often than in [Workloads].
public final class TieredWorkloads {

    /// What the clients of a run mainly do.
    public enum Mix {
        /// Producers, consumers and groups, with retention by time, compaction, or DeleteRecords.
        TOPIC,
        /// Retention by size, and tiering that is switched off and on. Nothing else deletes records.
        SIZES,
        TRANSACTIONS,
        /// A compacted topic with tombstones and transactions, while everything expires within seconds.
        TABLE,
        SHARE_GROUPS,
        /// Views, delays, dead letters and `retention.consumers`.
        QUEUE,
        RECREATED_TOPIC,
        UNCLEAN_ELECTIONS
    }

    public static final String RECREATED_TOPIC = "renewed";

    private static final int MAX_PARTITIONS = 3;
    private static final int MAX_RETENTION_MS = 6_000;
    private static final int MAX_RETENTION_BYTES = 6_000;
    private static final int MAX_ADMIN_PAUSE_MS = 4_000;

    private final WorkloadContext context;
    private final SplittableRandom random;
    private final SortedMap<String, String> settings = new TreeMap<>();
    private final List<WorkloadFactory> clients = new ArrayList<>();

    private TieredWorkloads(WorkloadContext context) {
        this.context = context;
        this.random = context.random();
    }

    public static Workload draw(WorkloadContext context, Mix mix, Timers timers) {
        var workloads = new TieredWorkloads(context);
        return switch (mix) {
            case TOPIC -> workloads.plainTopic();
            case SIZES -> workloads.sizedTopic();
            case TRANSACTIONS -> workloads.transactions();
            case TABLE -> new ExpiryWorkload(context, timers);
            case SHARE_GROUPS -> workloads.shareGroup();
            case QUEUE -> new QueueWorkload(context);
            case RECREATED_TOPIC -> new RecreateTopicWorkload(context, RECREATED_TOPIC, MAX_ADMIN_PAUSE_MS);
            case UNCLEAN_ELECTIONS -> new LossyTopicWorkload(context);
        };
    }

    private Workload plainTopic() {
        clients.add(ProduceWorkload::new);
        sometimes(NonIdempotentProduceWorkload::new);
        sometimes(AlterTopicWorkload::new);
        addCleanup();
        sometimes(random.nextBoolean() ? ConsumerGroupWorkload::classic : ConsumerGroupWorkload::consumer);
        return topic("events");
    }

    private Workload sizedTopic() {
        clients.add(ProduceWorkload::new);
        sometimes(NonIdempotentProduceWorkload::new);
        boolean isLimited = random.nextBoolean();
        put(TopicSettings.RETENTION_BYTES, isLimited ? random.nextInt(MAX_RETENTION_BYTES) : -1);
        if (!isLimited || random.nextBoolean()) addSwitch();
        return topic("sized");
    }

    private Workload transactions() {
        addTransactions();
        addCleanup();
        return topic("accounts");
    }

    private Workload shareGroup() {
        if (random.nextInt(3) == 0) addTransactions();
        else clients.add(ProduceWorkload::new);
        addCleanup();
        var group = ShareGroupSpec.random("share group", random);
        clients.add((_, history) -> new ShareGroupWorkload(context, history, group));
        return new ShareTopicWorkload(context.newClient(), List.of(group), topic("shared"));
    }

    private void addTransactions() {
        clients.add(BankWorkload::new);
        sometimes(ProduceWorkload::new);
        clients.add(OpenTransactionsWorkload::new);
    }

    private void addCleanup() {
        switch (random.nextInt(4)) {
            case 0 -> put(TopicSettings.RETENTION, 100 + random.nextInt(MAX_RETENTION_MS));
            case 1 -> put(TopicSettings.CLEANUP_POLICY, "compact");
            default -> {}
        }
        sometimes((_, history) -> new DeleteRecordsWorkload(context, history, MAX_ADMIN_PAUSE_MS));
        if (random.nextInt(5) == 0) addSwitch();
    }

    private void addSwitch() {
        if (random.nextBoolean()) put(TopicSettings.REMOTE_DELETE_ON_DISABLE, true);
        clients.add(TieringSwitchWorkload::new);
    }

    private void sometimes(WorkloadFactory client) {
        if (random.nextInt(3) == 0) clients.add(client);
    }

    private void put(ConfigKey<?> key, Object value) {
        settings.put(key.name(), value.toString());
    }

    private TopicWorkload topic(String name) {
        clients.add(ConsumeWorkload::new);
        int replicas = context.simulation().hasReliableDisks() && random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 3;
        if (context.simulation().hasReliablePower() && random.nextBoolean())
            put(TopicSettings.DURABILITY, "page-cache");
        var spec = new TopicSpec(name, 1 + random.nextInt(MAX_PARTITIONS), replicas, settings);
        return new TopicWorkload(context, new TopicAdmin(context.newClient()), spec, clients);
    }
}
