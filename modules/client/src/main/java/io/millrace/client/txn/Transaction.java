package io.millrace.client.txn;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;

/// The latest transaction of a transactional id, as its coordinator describes it.
///
/// @param startMs     when it has begun; negative if it has not
/// @param timeoutMs   the age at which the coordinator aborts it
/// @param coordinator the id of the coordinator's node
public record Transaction(
        String id,
        TransactionState state,
        long producerId,
        int producerEpoch,
        long startMs,
        int timeoutMs,
        int coordinator,
        List<TopicPartition> partitions) {

    /// The states of an open transaction: from its first partition until the last partition has its commit or
    /// abort marker.
    public static final Set<TransactionState> OPEN_STATES = Set.of(
            TransactionState.ONGOING,
            TransactionState.PREPARE_COMMIT,
            TransactionState.PREPARE_ABORT,
            TransactionState.PREPARE_EPOCH_FENCE);

    /// A producer that takes over an id has to name a timeout for its transactions, and coordinators limit that.
    private static final int MAX_FENCING_TIMEOUT_MS = 30_000;

    /// Asks the coordinator of the id, and waits while that changes. Empty if the id has expired or never existed.
    public static Optional<Transaction> find(RequestSender kafka, String id) throws IOException, InterruptedException {
        var coordinator = CoordinatorRequests.ofTransactionalId(id);
        var call = Call.of(new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)));
        return Retries.untilAnswered(kafka, () -> {
            var described = coordinator
                    .send(
                            kafka,
                            call,
                            response -> Errors.forCode(
                                    response.transactionStates().getFirst().errorCode()))
                    .transactionStates()
                    .getFirst();
            return of(described, coordinator.node());
        });
    }

    /// Empty if the coordinator does not know the id.
    ///
    /// @throws ClientException if the description has another error
    static Optional<Transaction> of(DescribeTransactionsResponseData.TransactionState described, int coordinator)
            throws ClientException {
        if (described.errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code()) return Optional.empty();
        ClientException.check(described.errorCode(), null, Subject.transactionalId(described.transactionalId()));
        var partitions = new ArrayList<TopicPartition>();
        for (var topic : described.topics())
            for (int partition : topic.partitions()) partitions.add(new TopicPartition(topic.topic(), partition));
        return Optional.of(new Transaction(
                described.transactionalId(),
                TransactionState.parse(described.transactionState()),
                described.producerId(),
                described.producerEpoch(),
                described.transactionStartTimeMs(),
                described.transactionTimeoutMs(),
                coordinator,
                partitions));
    }

    /// How long it has been open; empty if it is not open.
    public Optional<Long> ageMs(long nowMs) {
        return OPEN_STATES.contains(state) && startMs >= 0
                ? Optional.of(Math.max(0, nowMs - startMs))
                : Optional.empty();
    }

    /// Fences the producers of these transactions. A refusal does not keep the other producers from being fenced:
    /// the first refusal is thrown afterwards.
    public static void fenceAll(RequestSender kafka, List<Transaction> transactions)
            throws IOException, InterruptedException {
        var refusals = new ArrayList<ClientException>();
        for (var transaction : transactions) {
            try {
                transaction.fence(kafka);
            } catch (ClientException e) {
                refusals.add(e);
            }
        }
        if (!refusals.isEmpty()) throw refusals.getFirst();
    }

    /// Gives the id a new epoch, which aborts its open transaction and shuts its producer out.
    private void fence(RequestSender kafka) throws IOException, InterruptedException {
        var requests = CoordinatorRequests.ofTransactionalId(id);
        var call = Call.of(new InitProducerIdRequestData()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(Math.min(kafka.timeoutMs(), MAX_FENCING_TIMEOUT_MS)));
        var _ = Retries.untilAnswered(kafka, () -> {
            var response = requests.send(kafka, call, each -> Errors.forCode(each.errorCode()));
            if (response.errorCode() == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()) {
                var right = new MissingRight(kafka.user(), Operation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
                throw new ClientException(Failure.Refused.lacking(right, Subject.NONE));
            }
            ClientException.check(response.errorCode(), null, Subject.transactionalId(id));
            return response;
        });
    }
}
