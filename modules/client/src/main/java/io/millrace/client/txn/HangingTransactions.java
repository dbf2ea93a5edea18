package io.millrace.client.txn;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.PartitionOffsets;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds and aborts hanging transactions: open in a partition, but unknown to every transaction coordinator, so
/// that no marker will ever end them. They only arise from a fault, such as the loss of records of
/// `__transaction_state`.
public final class HangingTransactions {

    private static final Comparator<ActiveProducer> ORDER = Comparator.comparing(
                    ActiveProducer::partition, PartitionOffsets.ORDER)
            .thenComparingLong(producer -> Objects.requireNonNull(producer.openFrom()));

    private HangingTransactions() {}

    /// The producers with a hanging transaction in `partitions`, by partition and first offset. The caller makes
    /// sure that all coordinators are available: otherwise their transactions would seem to hang.
    ///
    /// Checks twice: a transaction that ends between the two requests of one check, or whose coordinator moves,
    /// seems to hang.
    public static List<ActiveProducer> find(RequestSender kafka, List<TopicPartition> partitions)
            throws IOException, InterruptedException {
        var candidates = findCandidates(kafka, partitions);
        var suspicious =
                candidates.stream().map(ActiveProducer::partition).distinct().toList();
        return findCandidates(kafka, suspicious).stream()
                .filter(later -> candidates.stream().anyMatch(earlier -> isSameTransaction(earlier, later)))
                .sorted(ORDER)
                .toList();
    }

    private static List<ActiveProducer> findCandidates(RequestSender kafka, List<TopicPartition> partitions)
            throws IOException, InterruptedException {
        var open = ActiveProducer.of(kafka, partitions).stream()
                .filter(ActiveProducer::isInTransaction)
                .toList();
        var transactions = TransactionList.ofProducers(kafka, open);
        return open.stream()
                .filter(producer -> !isKnown(producer, transactions.get(producer.id())))
                .toList();
    }

    private static boolean isKnown(ActiveProducer producer, @Nullable Transaction transaction) {
        return transaction != null && transaction.partitions().contains(producer.partition());
    }

    private static boolean isSameTransaction(ActiveProducer earlier, ActiveProducer later) {
        return earlier.partition().equals(later.partition())
                && earlier.id() == later.id()
                && Objects.equals(earlier.openFrom(), later.openFrom());
    }

    /// Writes the abort marker that no coordinator will write. The marker has the coordinator epoch of the
    /// producer's previous marker, or 0 if there was none.
    public static void abort(RequestSender kafka, ActiveProducer producer) throws IOException, InterruptedException {
        var partition = producer.partition();
        var marker = new WriteTxnMarkersRequestData.WritableTxnMarker()
                .setProducerId(producer.id())
                .setProducerEpoch((short) producer.epoch())
                .setCoordinatorEpoch(Math.max(0, producer.coordinatorEpoch()))
                .setTransactionResult(false)
                .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                        .setName(partition.topic())
                        .setPartitionIndexes(List.of(partition.partition()))));
        var call = Call.of(new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
        // Only a change of the leader is retried. After other errors the marker may be in the log already.
        short errorCode = Retries.untilAnswered(kafka, () -> {
            int leader =
                    PartitionLeaders.requireLeaders(kafka, List.of(partition)).firstKey();
            var result = kafka.send(leader, call, kafka.timeout())
                    .markers()
                    .getFirst()
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst();
            PartitionLeaders.checkLeadership(Errors.forCode(result.errorCode()), partition);
            return result.errorCode();
        });
        ClientException.check(errorCode, null, Subject.partition(partition.topic(), partition.partition()));
    }
}
