package io.millrace.client.txn;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The latest transactions of the transactional ids that a client may describe.
///
/// @param transactions by id
/// @param omitted      how many ids are left out, because there are too many
/// @param silentNodes  the nodes whose transactions are missing, since they do not respond or still load them
public record TransactionList(List<Transaction> transactions, int omitted, List<Integer> silentNodes) {

    /// The most ids in one DescribeTransactions request. An [#overview] shows no more ids of one node, and prefers
    /// those with an open transaction.
    private static final int MAX_IDS = 1_000;

    private static final Duration OVERVIEW_TIMEOUT = Duration.ofSeconds(5);

    /// The first version of ListTransactions that has all filters.
    private static final int FILTERS_VERSION = 2;

    /// Selects transactions. An empty set, an empty pattern and a null duration select all.
    ///
    /// @param longerThan for how long a transaction must have been open
    /// @param idPattern  a regular expression for the transactional id
    public record Filter(
            Set<TransactionState> states,
            Set<Long> producerIds,
            @Nullable Duration longerThan,
            String idPattern) {

        /// Coordinators apply the duration to completed transactions too, so it also selects the open states.
        private Call<ListTransactionsResponseData> toCall() {
            var wanted = states.isEmpty() && longerThan != null ? Transaction.OPEN_STATES : states;
            var request = new ListTransactionsRequestData()
                    .setStateFilters(
                            wanted.stream().map(TransactionState::toString).toList())
                    .setProducerIdFilters(List.copyOf(producerIds))
                    .setDurationFilter(longerThan == null ? -1 : longerThan.toMillis())
                    .setTransactionalIdPattern(idPattern.isEmpty() ? null : idPattern);
            return Call.of(request).withVersion(FILTERS_VERSION);
        }

        /// The state may change between listing and describing a transaction.
        private boolean stillSelects(Transaction transaction) {
            return (states.isEmpty() || states.contains(transaction.state()))
                    && (longerThan == null || Transaction.OPEN_STATES.contains(transaction.state()));
        }
    }

    /// All selected transactions, by id. Waits for nodes that do not respond, and for coordinators that move.
    public static List<Transaction> all(RequestSender kafka, Filter filter) throws IOException, InterruptedException {
        return Retries.untilAnswered(kafka, () -> {
            var all = new TreeMap<String, Transaction>();
            for (int node : NodeRequests.unfencedNodes(kafka)) {
                var ids = idsOpenFirst(kafka, node, filter.toCall(), kafka.timeout());
                for (var batch :
                        ids.stream().gather(Gatherers.windowFixed(MAX_IDS)).toList())
                    for (var described : describe(kafka, node, batch, kafka.timeout()))
                        Transaction.of(described, node)
                                .filter(filter::stillSelects)
                                .ifPresent(each -> all.put(each.id(), each));
            }
            return List.copyOf(all.values());
        });
    }

    /// The transactions of these producers, by producer id. Producers that no coordinator knows are missing.
    public static Map<Long, Transaction> ofProducers(RequestSender kafka, List<ActiveProducer> producers)
            throws IOException, InterruptedException {
        var transactions = new HashMap<Long, Transaction>();
        if (producers.isEmpty()) return transactions; // an empty filter would select all transactions
        var ids = producers.stream().map(ActiveProducer::id).collect(Collectors.toSet());
        for (var transaction : all(kafka, new Filter(Set.of(), ids, null, "")))
            transactions.put(transaction.producerId(), transaction);
        return transactions;
    }

    /// Asks all nodes that are not fenced in parallel, without retries. The nodes that fail are in [#silentNodes].
    public static TransactionList overview(RequestSender kafka) throws IOException, InterruptedException {
        var nodes = NodeRequests.unfencedNodes(kafka);
        var lists = NodeRequests.sendToAll(nodes, node -> overviewOfNode(kafka, node));
        return new TransactionList(
                lists.values().stream()
                        .flatMap(list -> list.transactions().stream())
                        .sorted(Comparator.comparing(Transaction::id))
                        .toList(),
                lists.values().stream().mapToInt(TransactionList::omitted).sum(),
                nodes.stream().filter(node -> !lists.containsKey(node)).toList());
    }

    /// The same for one node.
    public static TransactionList overviewOfNode(RequestSender kafka, int node)
            throws IOException, InterruptedException {
        var ids = idsOpenFirst(kafka, node, Call.of(new ListTransactionsRequestData()), OVERVIEW_TIMEOUT);
        var first = ids.subList(0, Math.min(ids.size(), MAX_IDS));
        var transactions = new ArrayList<Transaction>();
        // an id with an error has expired meanwhile, or has another coordinator
        for (var described : describe(kafka, node, first, OVERVIEW_TIMEOUT))
            if (described.errorCode() == Errors.NONE.code())
                Transaction.of(described, node).ifPresent(transactions::add);
        return new TransactionList(transactions, ids.size() - first.size(), List.of());
    }

    private static List<String> idsOpenFirst(
            RequestSender kafka, int node, Call<ListTransactionsResponseData> call, Duration timeout)
            throws IOException, InterruptedException {
        var listed = kafka.send(node, call, timeout);
        ClientException.check(listed.errorCode(), null, "the transactions");
        return listed.transactionStates().stream()
                .sorted(Comparator.comparing(
                        each -> !Transaction.OPEN_STATES.contains(TransactionState.parse(each.transactionState()))))
                .map(ListTransactionsResponseData.TransactionState::transactionalId)
                .toList();
    }

    private static List<DescribeTransactionsResponseData.TransactionState> describe(
            RequestSender kafka, int node, List<String> ids, Duration timeout)
            throws IOException, InterruptedException {
        return kafka.send(node, Call.of(new DescribeTransactionsRequestData().setTransactionalIds(ids)), timeout)
                .transactionStates();
    }
}
