package io.millrace.cli.records;

import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupOffsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The poll loop of `consume --share-group`: prints what the group delivers until the maximum is reached, the user
/// interrupts, or the group has finished the topic.
///
/// **A record is accepted only after it is printed and flushed.** After a crash it is delivered again.
final class ShareConsumeLoop {

    /// If a new group has got no record after this time, the user is told how it gets the earlier ones.
    private static final long EXPLANATION_DELAY_NS = Duration.ofSeconds(3).toNanos();

    private final ShareConsumer<byte[], byte[]> consumer;
    private final RecordPrinter printer;
    private final long maxRecords;
    private final ShareMember member;

    /// Null if records are printed as they are.
    private final @Nullable RecordDecoding decoder;

    private final Consumer<String> notes;

    /// Null if records are printed.
    private @Nullable JobWorker worker;

    private long printed;

    /// @param maxRecords the maximum number of records to print
    /// @param notes      receives messages for the user
    ShareConsumeLoop(
            ShareMember member,
            RecordPrinter printer,
            long maxRecords,
            @Nullable RecordDecoding decoder,
            Consumer<String> notes) {
        this.consumer = member.consumer();
        this.printer = printer;
        this.maxRecords = maxRecords;
        this.member = member;
        this.decoder = decoder;
        this.notes = notes;
    }

    /// Gives the records to a worker instead of printing them.
    void runWith(JobWorker jobs) {
        worker = jobs;
    }

    /// Prints until interrupted.
    void follow(String topic, EarlierRecords earlier) throws Exception {
        consumer.subscribe(List.of(topic));
        long startNs = System.nanoTime();
        while (shouldContinue()) {
            if (printed == 0 && System.nanoTime() - startNs > EXPLANATION_DELAY_NS) earlier.explain();
            printNext();
        }
    }

    /// Prints until the group has finished these partitions of a topic, or gets nothing for `maxIdle`: other members
    /// may have the remaining records.
    void printAll(
            RequestSender kafka, String group, Set<TopicPartition> partitions, Duration maxIdle, EarlierRecords earlier)
            throws Exception {
        consumer.subscribe(
                partitions.stream().map(TopicPartition::topic).distinct().toList());
        long idleSinceNs = System.nanoTime();
        while (shouldContinue()) {
            if (printNext()) {
                idleSinceNs = System.nanoTime();
                continue;
            }
            var lags = GroupOffsets.read(kafka, group, true).unfinished();
            if (partitions.stream().allMatch(partition -> Long.valueOf(0).equals(lags.get(partition)))) {
                if (printed == 0) earlier.explain();
                return;
            }
            if (System.nanoTime() - idleSinceNs < maxIdle.toNanos()) continue;
            long remaining = partitions.stream()
                    .mapToLong(partition -> lags.getOrDefault(partition, 0L))
                    .sum();
            if (remaining == 0 && printed == 0) earlier.explain();
            if (remaining == 0) return;
            notes.accept(
                    "group %s delivers nothing now; %d records are with other members, or have to wait, as for a download"
                            .formatted(group, remaining));
            return;
        }
    }

    private boolean shouldContinue() {
        return printed < maxRecords && !member.stopRequest().isRequested();
    }

    /// Returns whether there was anything.
    private boolean printNext() throws Exception {
        var records = member.poll();
        if (records.isEmpty()) return false;
        if (worker == null) print(records);
        else runFirst(worker, records);
        return true;
    }

    private void print(List<ConsumerRecord<byte[], byte[]>> records) {
        int count = (int) Math.min(records.size(), maxRecords - printed);
        for (var record : records.subList(0, count)) printer.print(decoder == null ? record : decoder.decode(record));
        printer.out().flush();
        printed += count;
        for (int i = 0; i < records.size(); i++)
            consumer.acknowledge(records.get(i), i < count ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
        member.commit()
                .ifPresent(failure -> notes.accept("some records may be delivered again: " + failure.getMessage()));
    }

    /// The member asks for one record at a time. If a broker delivers more, their locks would expire.
    private void runFirst(JobWorker jobs, List<ConsumerRecord<byte[], byte[]>> records) throws Exception {
        for (var record : records.subList(1, records.size())) consumer.acknowledge(record, AcknowledgeType.RELEASE);
        var job = records.getFirst();
        if (jobs.run(decoder == null ? job : decoder.decode(job))) printed++;
    }
}
