package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The latest transactions of the transactional ids that a client may describe.
///
/// @param transactions by id
/// @param omitted      how many ids are left out, because there are too many
/// @param silentNodes  the nodes whose transactions are missing, since they do not respond or still load them
public record TransactionList(List<Transaction> transactions, int omitted, List<Integer> silentNodes) {

    /// The states of an open transaction: from its first partition until the last partition has its commit or
    /// abort marker.
    public static final Set<TransactionState> OPEN_STATES = Set.of(
            TransactionState.ONGOING,
            TransactionState.PREPARE_COMMIT,
            TransactionState.PREPARE_ABORT,
            TransactionState.PREPARE_EPOCH_FENCE);

    /// Further ids of a node are omitted, first those without an open transaction.
    private static final int MAX_PER_NODE = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A transaction, as the node `coordinator` describes it.
    public record Transaction(int coordinator, DescribeTransactionsResponseData.TransactionState description) {

        public TransactionState state() {
            return TransactionState.parse(description.transactionState());
        }
    }

    /// Asks all nodes that are not fenced.
    public static TransactionList of(RequestSender kafka) throws IOException, InterruptedException {
        var nodes = NodeRequests.unfencedNodes(kafka);
        var lists = NodeRequests.sendToAll(nodes, node -> ofNode(kafka, node));
        return new TransactionList(
                lists.values().stream()
                        .flatMap(list -> list.transactions().stream())
                        .sorted(Comparator.comparing(each -> each.description().transactionalId()))
                        .toList(),
                lists.values().stream().mapToInt(TransactionList::omitted).sum(),
                nodes.stream().filter(node -> !lists.containsKey(node)).toList());
    }

    /// Asks one node.
    public static TransactionList ofNode(RequestSender kafka, int node) throws IOException, InterruptedException {
        var listed = kafka.send(node, Call.of(new ListTransactionsRequestData()), TIMEOUT);
        var code = Errors.forCode(listed.errorCode());
        if (code != Errors.NONE) throw ClientException.refused(code, Optional.empty(), "the transactions");
        var ids = listed.transactionStates().stream()
                .sorted(Comparator.comparing(
                        each -> !OPEN_STATES.contains(TransactionState.parse(each.transactionState()))))
                .limit(MAX_PER_NODE)
                .map(ListTransactionsResponseData.TransactionState::transactionalId)
                .toList();
        var described =
                kafka.send(node, Call.of(new DescribeTransactionsRequestData().setTransactionalIds(ids)), TIMEOUT);
        // an id with an error has expired meanwhile, or has another coordinator
        var transactions = described.transactionStates().stream()
                .filter(each -> each.errorCode() == Errors.NONE.code())
                .map(each -> new Transaction(node, each))
                .toList();
        return new TransactionList(transactions, listed.transactionStates().size() - ids.size(), List.of());
    }

    /// How long a transaction has been open; empty if it is not open.
    ///
    /// @param startMs negative if it has not begun
    public static Optional<Long> ageMs(TransactionState state, long startMs, long nowMs) {
        return OPEN_STATES.contains(state) && startMs >= 0
                ? Optional.of(Math.max(0, nowMs - startMs))
                : Optional.empty();
    }
}
