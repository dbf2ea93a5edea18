package io.millrace.sim.workload.txn;

import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Transfers money between the partitions of a topic, and sometimes of a second one, like the bank workload of
/// Jepsen. Each transfer is one transaction, so consumers must see all of it or nothing. Sometimes two clients
/// use the same transactional id; then the later one fences the other.
public final class BankWorkload implements Workload {

    private static final int POLL_INTERVAL_MS = 20;

    private final TopicHistory history;
    private final SimKafkaClient client;
    private final List<TransferClient> clients = new ArrayList<>();
    private final @Nullable TopicWorkload secondTopic;
    private boolean isFinished;

    public BankWorkload(WorkloadContext context, TopicHistory history) {
        this(context, history, "payers %d of %s".formatted(history.registerClient("payers"), history.topic()), true);
    }

    /// @param isPermanent whether the topic exists for the whole run; otherwise there is no second topic, and
    ///                    the clients stop in the middle of their transactions when the topic is deleted
    private BankWorkload(WorkloadContext context, TopicHistory history, String name, boolean isPermanent) {
        history.enableTransactions();
        this.history = history;
        this.client = context.newClient();
        this.secondTopic = isPermanent && context.random().nextInt(3) == 0
                ? TopicWorkload.forTransactions(context, new TopicAdmin(client), name.replace(' ', '-'))
                : null;
        var idOwner = new TransactionalIdOwner(name);
        int count = 1 + context.random().nextInt(2);
        // legacy clients address topics by name, and would continue in the next topic of the same name
        for (int i = 0; i < count; i++)
            clients.add(new TransferClient(context.newClient(), idOwner, this::histories, isPermanent));
        history.onClose(() -> clients.forEach(TransferClient::stop));
    }

    /// Creates the workload for a topic that is deleted during the run.
    public static BankWorkload forDeletedTopic(WorkloadContext context, TopicHistory history) {
        return new BankWorkload(context, history, "payers of " + history.id(), false);
    }

    private List<TopicHistory> histories() {
        var second = secondTopic == null ? null : secondTopic.history();
        return second == null ? List.of(history) : List.of(history, second);
    }

    @Override
    public void start() {
        if (secondTopic != null) secondTopic.start();
        clients.forEach(TransferClient::start);
    }

    @Override
    public void finish() {
        clients.forEach(TransferClient::finish);
        awaitClients();
    }

    private void awaitClients() {
        if (!clients.stream().allMatch(TransferClient::isFinished)) {
            client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS), this::awaitClients);
            return;
        }
        if (secondTopic != null) secondTopic.finish();
        isFinished = true;
    }

    @Override
    public boolean isFinished() {
        return isFinished && (secondTopic == null || secondTopic.isFinished());
    }

    @Override
    public String toString() {
        return "%s, and %s".formatted(clients, secondTopic);
    }
}
