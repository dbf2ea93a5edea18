package io.millrace.sim.workload.group;

import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.txn.TransactionalIdOwner;
import io.millrace.sim.workload.txn.TxnProducer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A consumer group that copies a topic into another one, exactly once: each transaction contains the copies
/// and the group's new offsets. Members join, leave and pause meanwhile.
public final class CopyTopicWorkload implements Workload {

    private static final int POLL_INTERVAL_MS = 20;
    private static final int MAX_TIMEOUT_MS = 10_000;

    private final SimKafkaClient client;
    private final TopicHistory source;
    private final TopicWorkload targetWorkload;
    private final GroupChecker group;
    private final ConsumerGroupWorkload members;
    private final CopyHistory copyHistory = new CopyHistory();
    private final Map<String, TransactionalIdOwner> idOwners = new HashMap<>();

    /// Whether each member has its own transactional ids. Otherwise each partition has one, which the
    /// partition's next owner takes over.
    private final boolean hasIdPerMember;

    /// The number of open transactions, including those of members that have lost the partition.
    private int openTransactions;

    private boolean isFinished;

    public CopyTopicWorkload(WorkloadContext context, TopicHistory source) {
        source.enableTransactions();
        this.client = context.newClient();
        this.source = source;
        this.targetWorkload =
                TopicWorkload.forTransactions(context, new TopicAdmin(client), "copies-of-" + source.topic());
        this.group = new GroupChecker(
                "copiers of " + source.topic(),
                source,
                GroupChecker.Kind.CLASSIC,
                (member, partition) -> new TransactionalCopier(member, partition, this));
        this.members = new ConsumerGroupWorkload(context, source, group);
        this.hasIdPerMember = client.random().nextBoolean();
    }

    /// The target topic; null until it is created.
    @Nullable
    TopicHistory target() {
        return targetWorkload.history();
    }

    CopyHistory copyHistory() {
        return copyHistory;
    }

    TxnProducer producer(SimGroupMember member, int partition) {
        var id = hasIdPerMember ? "%s, partition %d".formatted(member, partition) : group.name() + " " + partition;
        var random = member.client.random();
        int timeoutMs = 1_000 + random.nextInt(MAX_TIMEOUT_MS);
        return new TxnProducer(
                member.client,
                idOwners.computeIfAbsent(id, TransactionalIdOwner::new),
                timeoutMs,
                random.nextInt(3) == 0);
    }

    void onTransactionStarted() {
        openTransactions++;
    }

    void onTransactionEnded() {
        openTransactions--;
    }

    @Override
    public void start() {
        targetWorkload.start();
        members.start();
    }

    @Override
    public void finish() {
        members.finish();
        awaitMembers();
    }

    private void awaitMembers() {
        var target = targetWorkload.history();
        if (target == null || !members.isFinished() || openTransactions > 0) {
            client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS), this::awaitMembers);
            return;
        }
        targetWorkload.finish();
        source.addFinalCheck(() -> copyHistory.check(source, target, group));
        isFinished = true;
    }

    @Override
    public boolean isFinished() {
        return isFinished && targetWorkload.isFinished();
    }

    @Override
    public String toString() {
        return "%s, with %d open transactions, and %s".formatted(group, openTransactions, targetWorkload);
    }
}
