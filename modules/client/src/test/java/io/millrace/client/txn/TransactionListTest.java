package io.millrace.client.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Method: a cluster of two nodes, in which node 1 coordinates the id `a`, and node 2 the id `b`.
class TransactionListTest {

    private static final TransactionList.Filter ALL = new TransactionList.Filter(Set.of(), Set.of(), null, "");

    /// The errors with which node 2 answers its next ListTransactions requests.
    private final Queue<Errors> listErrors = new ConcurrentLinkedQueue<>();

    /// The same for DescribeTransactions.
    private final Queue<Errors> describeErrors = new ConcurrentLinkedQueue<>();

    private Duration timeout = Duration.ofMinutes(1);

    private final RequestSender kafka = new RequestSender() {
        @Override
        public int nodeId() {
            return 1;
        }

        @Override
        public Duration timeout() {
            return timeout;
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration limit) {
            return call.responseType().cast(respond(node, call.api()));
        }
    };

    private ApiMessage respond(int node, ApiKeys api) {
        var id = node == 1 ? "a" : "b";
        if (api == ApiKeys.LIST_TRANSACTIONS) {
            var listed = new ListTransactionsResponseData.TransactionState()
                    .setTransactionalId(id)
                    .setTransactionState("Ongoing");
            return new ListTransactionsResponseData()
                    .setErrorCode(nextError(node, listErrors))
                    .setTransactionStates(List.of(listed));
        }
        if (api == ApiKeys.DESCRIBE_TRANSACTIONS) {
            var described = new DescribeTransactionsResponseData.TransactionState()
                    .setErrorCode(nextError(node, describeErrors))
                    .setTransactionalId(id)
                    .setTransactionState("Ongoing");
            return new DescribeTransactionsResponseData().setTransactionStates(List.of(described));
        }
        var metadata = new MetadataResponseData();
        for (int broker = 1; broker <= 2; broker++)
            metadata.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(broker));
        return metadata;
    }

    private static short nextError(int node, Queue<Errors> errors) {
        return (node == 2 && !errors.isEmpty() ? errors.remove() : Errors.NONE).code();
    }

    private static List<String> ids(List<Transaction> transactions) {
        return transactions.stream().map(Transaction::id).toList();
    }

    /// A transaction that is missing from the list would seem to hang.
    @Test
    void theWholeListWaitsForACoordinatorThatLoadsOrMoves() throws Exception {
        listErrors.add(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        describeErrors.add(Errors.NOT_COORDINATOR);

        assertEquals(List.of("a", "b"), ids(TransactionList.all(kafka, ALL)));
    }

    @Test
    void aCoordinatorThatKeepsLoadingCountsAsNoResponse() {
        timeout = Duration.ZERO;
        listErrors.add(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        assertThrows(UnansweredException.class, () -> TransactionList.all(kafka, ALL));
    }

    @Test
    void anIdThatExpiresMeanwhileIsLeftOut() throws Exception {
        describeErrors.add(Errors.TRANSACTIONAL_ID_NOT_FOUND);

        assertEquals(List.of("a"), ids(TransactionList.all(kafka, ALL)));
    }

    @Test
    void theOverviewNamesACoordinatorThatLoads() throws Exception {
        listErrors.add(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        var overview = TransactionList.overview(kafka);

        assertEquals(List.of("a"), ids(overview.transactions()));
        assertEquals(List.of(2), overview.silentNodes());
    }
}
