package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TxnCommand.ListAll;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnResponse.Listed;
import io.millrace.coordinator.txn.TxnState;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.BoundedRegex;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/// ListTransactions, versions 0 to 2: the transactional ids that this node coordinates. From version 1 on they can
/// be filtered by the transaction's duration, from version 2 on by a pattern for the id.
public final class ListTransactionsHandler
        implements ApiHandler<ListTransactionsRequestData, ListTransactionsResponseData> {

    /// States that Kafka defines but no transaction has in Millrace. They are valid filters that match nothing.
    private static final Set<String> UNUSED_STATES = Set.of("Dead", "PrepareEpochFence");

    private final TxnCommandRouter transactions;

    public ListTransactionsHandler(TxnCommandRouter transactions) {
        this.transactions = transactions;
    }

    @Override
    public Promise<ListTransactionsResponseData> handle(RequestContext context, ListTransactionsRequestData request) {
        var pattern = BoundedRegex.of(request.transactionalIdPattern());
        if (pattern.isEmpty()) return Promise.completed(refused(context, Errors.INVALID_REGULAR_EXPRESSION));
        var states = new HashSet<>(request.stateFilters());
        var producers = new HashSet<>(request.producerIdFilters());
        return transactions
                .submitToAll(context.shard(), token -> new ListAll(token, states, producers, request.durationFilter()))
                .flatMap(results -> context.awaitListing(count(results))
                        .map(isReserved -> isReserved
                                ? results
                                : List.<TxnResponse>of(new TxnResponse.Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS))))
                .map(results -> response(context, results, pattern.get())
                        .setUnknownStateFilters(states.stream()
                                .filter(ListTransactionsHandler::isUnknown)
                                .sorted()
                                .toList()));
    }

    private static long count(List<TxnResponse> results) {
        return results.stream()
                .mapToLong(result -> result instanceof Listed(var listed) ? listed.size() : 0)
                .sum();
    }

    private static boolean isUnknown(String state) {
        if (UNUSED_STATES.contains(state)) return false;
        for (var known : TxnState.values()) if (known.kafkaName().equals(state)) return false;
        return true;
    }

    private static ListTransactionsResponseData response(
            RequestContext context, List<TxnResponse> results, BoundedRegex pattern) {
        var response = new ListTransactionsResponseData();
        for (var result : results) {
            switch (result) {
                case Listed(var transactions) -> {
                    for (var transaction : transactions) {
                        switch (pattern.match(transaction.id())) {
                            case YES -> response.transactionStates().add(listed(transaction));
                            case NO -> {}
                            case ABORTED -> {
                                return refused(context, Errors.INVALID_REGULAR_EXPRESSION);
                            }
                        }
                    }
                }
                // Another node coordinates these ids since, and lists them.
                case TxnResponse.Refused(var code)
                when GroupErrorMapping.toClientError(code) == Errors.NOT_COORDINATOR -> {}
                case TxnResponse.Refused(var code) -> {
                    return refused(context, code);
                }
                default -> throw GroupErrorMapping.unexpectedResponse(result);
            }
        }
        return response;
    }

    private static TransactionState listed(TransactionMetadata transaction) {
        return new TransactionState()
                .setTransactionalId(transaction.id())
                .setProducerId(transaction.identity().current().id())
                .setTransactionState(transaction.state().kafkaName());
    }

    private static ListTransactionsResponseData refused(RequestContext context, Errors code) {
        return new ListTransactionsResponseData().setErrorCode(GroupErrorMapping.toClientCode(context, code));
    }
}
