package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.txn.Transaction;
import io.millrace.model.DurationText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;

/// Finds the open transactions at which readers of committed records stop.
final class TransactionCauses {

    private TransactionCauses() {}

    /// @param held         partitions whose stable end is before their end
    /// @param holders      the producer of the oldest open transaction, by partition, as far as it is known
    /// @param isOld        whether a record in an open transaction there is older than [Inquiry#PATIENCE_MS]
    /// @param transactions those that the user may describe
    static List<Cause> find(
            String topic,
            List<Integer> held,
            Map<Integer, Long> holders,
            IntPredicate isOld,
            List<Transaction> transactions,
            long nowMs) {
        var causes = new ArrayList<Cause>();
        var unexplained = new TreeSet<>(held);
        for (var transaction : transactions) {
            var ageMs = transaction.ageMs(nowMs);
            if (ageMs.isEmpty()) continue;
            var partitions = transaction.partitions().stream()
                    .filter(partition -> partition.topic().equals(topic))
                    .map(TopicPartition::partition)
                    .filter(held::contains)
                    .filter(partition ->
                            holders.getOrDefault(partition, transaction.producerId()) == transaction.producerId())
                    .toList();
            partitions.forEach(unexplained::remove);
            if (partitions.isEmpty() || ageMs.get() < Inquiry.PATIENCE_MS) continue;
            causes.add(new Cause(
                    Cause.Kind.OPEN_TRANSACTION,
                    "Transaction %s has been open for %s. %s"
                            .formatted(
                                    transaction.id(), DurationText.formatShort(ageMs.get()), effect(topic, partitions)),
                    "It is aborted at the age of %s. This aborts it now, and shuts its producer out:"
                            .formatted(DurationText.formatShort(transaction.timeoutMs())),
                    "millrace txn fence " + shellWord(transaction.id())));
        }
        unexplained.removeIf(partition -> !isOld.test(partition));
        if (!unexplained.isEmpty())
            causes.add(new Cause(
                    Cause.Kind.OPEN_TRANSACTION,
                    "A transaction with old records is open. " + effect(topic, unexplained),
                    "Either you may not describe it, or no coordinator knows it. In the second case this aborts it, after asking:",
                    "millrace txn abort " + shellWord(topic)));
        return causes;
    }

    private static String effect(String topic, Collection<Integer> partitions) {
        return "Readers of committed records stop before it in %s of %s."
                .formatted(Phrases.numbered("partition", partitions.stream()), topic);
    }
}
