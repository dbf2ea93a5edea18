package io.millrace.cli.txn;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TransactionQueries;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Finds hanging transactions: open in a partition, but unknown to every transaction coordinator, so that no
/// marker will ever end them. They only arise from a fault, such as the loss of records of
/// `__transaction_state`.
final class HangingTransactions {

    private static final String STATE_TOPIC = "__transaction_state";

    private HangingTransactions() {}

    /// The hanging transactions in `partitions`, sorted.
    ///
    /// Checks twice: a transaction that ends between the two requests of one check, or whose coordinator moves,
    /// seems to hang.
    static List<OpenTransaction> find(Admin admin, List<TopicPartition> partitions) throws Exception {
        requireAllCoordinators(admin);
        var candidates = findCandidates(admin, partitions);
        if (candidates.isEmpty()) return candidates;
        var suspicious =
                candidates.stream().map(OpenTransaction::partition).distinct().toList();
        return findCandidates(admin, suspicious).stream()
                .filter(transaction -> candidates.stream().anyMatch(transaction::isSameAs))
                .toList();
    }

    /// The partitions of `topics` that have a leader, which alone can describe its producers.
    static List<TopicPartition> partitionsWithLeader(Collection<TopicDescription> topics) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(TopicQueries::hasLeader)
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
    }

    private static List<OpenTransaction> findCandidates(Admin admin, List<TopicPartition> partitions) throws Exception {
        var open = OpenTransaction.find(admin, partitions);
        if (open.isEmpty()) return open;
        var transactions = describeTransactions(admin, open);
        return open.stream()
                .filter(candidate -> !isKnown(
                        candidate, transactions.get(candidate.producer().producerId())))
                .toList();
    }

    private static boolean isKnown(OpenTransaction open, @Nullable TransactionDescription transaction) {
        return transaction != null && transaction.topicPartitions().contains(open.partition());
    }

    /// The transactions of the producers in `open` as their coordinators describe them, by producer id.
    private static Map<Long, TransactionDescription> describeTransactions(Admin admin, List<OpenTransaction> open)
            throws Exception {
        var producers = open.stream().map(OpenTransaction::producer).toList();
        var known = new HashMap<Long, TransactionDescription>();
        for (var transaction : TransactionQueries.describe(
                        admin,
                        TransactionQueries.transactionalIds(admin, producers).values())
                .values()) {
            known.put(transaction.producerId(), transaction);
        }
        return known;
    }

    /// While a coordinator is unavailable, its transactions would all seem to hang.
    private static void requireAllCoordinators(Admin admin) throws Exception {
        for (var topic : TopicQueries.describeExisting(admin, List.of(STATE_TOPIC))) {
            for (var partition : topic.partitions()) {
                if (TopicQueries.hasLeader(partition)) continue;
                throw CommandException.failed(
                        "partition %d of %s has no leader, so its transactions cannot be checked"
                                .formatted(partition.partition(), STATE_TOPIC),
                        "start the nodes with its replicas first; see: millrace topic describe " + STATE_TOPIC);
            }
        }
    }
}
