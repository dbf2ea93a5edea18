package io.millrace.sim.workload.txn;

import io.millrace.sim.workload.RetriableErrors;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Waits at the end of the run until no transaction is open or half completed: the coordinator must abort those
/// whose producers have gone (T5).
public final class OpenTransactionsWorkload implements Workload {

    private static final int METADATA = 12;
    private static final int LIST_TRANSACTIONS = 1;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final List<String> OPEN_STATES = List.of("Ongoing", "PrepareCommit", "PrepareAbort");

    private static final RetriableErrors COORDINATOR_ERRORS =
            RetriableErrors.of(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE);

    private final SimKafkaClient client;
    private final List<TransactionState> openTransactions = new ArrayList<>();
    private boolean isFinished;

    public OpenTransactionsWorkload(WorkloadContext context, TopicHistory history) {
        this.client = context.newClient();
    }

    @Override
    public void start() {}

    @Override
    public void finish() {
        client.loop().execute(this::listFromFirstNode);
    }

    /// Lists the transactions of each node in turn, and starts again when there are any. Nodes that were removed
    /// from the cluster are left out.
    private void listFromFirstNode() {
        openTransactions.clear();
        var request = new MetadataRequestData().setTopics(List.of());
        client.<MetadataResponseData>send(client.randomNode(), request, METADATA, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var nodes = result.map(OpenTransactionsWorkload::addresses).orElse(List.of());
                    if (nodes.isEmpty()) retry();
                    else listTransactions(nodes);
                });
    }

    private static List<InetSocketAddress> addresses(MetadataResponseData response) {
        return response.brokers().stream()
                .map(node -> new InetSocketAddress(InetAddress.ofLiteral(node.host()), node.port()))
                .toList();
    }

    private void retry() {
        client.loop().schedule(RETRY_DELAY_NS, this::listFromFirstNode);
    }

    private void listTransactions(List<InetSocketAddress> remaining) {
        if (remaining.isEmpty()) {
            isFinished = true;
            return;
        }
        var request = new ListTransactionsRequestData().setStateFilters(OPEN_STATES);
        client.<ListTransactionsResponseData>send(remaining.getFirst(), request, LIST_TRANSACTIONS, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    boolean isKnown = result.isPresent()
                            && !COORDINATOR_ERRORS.mustRetry(
                                    Errors.forCode(result.get().errorCode()), "a ListTransactions request");
                    if (isKnown) openTransactions.addAll(result.get().transactionStates());
                    if (isKnown && openTransactions.isEmpty()) listTransactions(remaining.subList(1, remaining.size()));
                    else retry();
                });
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "waiting for the end of transactions " + openTransactions;
    }
}
