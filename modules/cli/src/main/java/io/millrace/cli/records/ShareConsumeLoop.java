package io.millrace.cli.records;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.records.ShareMember.Delivery;
import io.millrace.cli.records.ShareSession.Verdict;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.group.GroupOffsets;
import io.millrace.config.GroupSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The poll loop of `consume --share-group`: prints what the group delivers until the maximum is reached, the user
/// interrupts, or the group has finished the topic.
///
/// **A record is accepted only after it is printed and flushed.** After a crash it is delivered again.
final class ShareConsumeLoop {

    /// If a new group has got no record after this time, the user is told how it gets the earlier ones.
    private static final long EXPLANATION_DELAY_NS = Duration.ofSeconds(3).toNanos();

    /// The default of Kafka's `max.poll.records`.
    private static final int RECORDS_PER_FETCH = 500;

    private final StopRequest stopRequest;
    private final RecordPrinter printer;
    private final long maxRecords;
    private final ShareMember member;

    /// Null if records are printed as they are.
    private final @Nullable RecordDecoding decoder;

    private final Consumer<String> notes;

    /// Null if records are printed.
    private @Nullable JobWorker worker;

    private long printed;

    /// @param maxRecords the maximum number of records to print; `Long.MAX_VALUE` for no limit
    /// @param notes      receives messages for the user
    ShareConsumeLoop(
            ShareMember member,
            StopRequest stopRequest,
            RecordPrinter printer,
            long maxRecords,
            @Nullable RecordDecoding decoder,
            Consumer<String> notes) {
        this.stopRequest = stopRequest;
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
    void follow(EarlierRecords earlier) throws Exception {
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
            notes.accept(whyNothingIsDelivered(kafka, group, remaining));
            return;
        }
    }

    private static String whyNothingIsDelivered(RequestSender kafka, String group, long remaining)
            throws IOException, InterruptedException {
        var settings = Setting.of(kafka, ConfigResource.Type.GROUP, group).orElse(List.of());
        return Setting.valueIn(settings, GroupSettings.SHARE_PAUSED).equals("true")
                ? "queue %s is paused; to go on, type: millrace queue resume %s".formatted(group, shellWord(group))
                : "group %s delivers nothing now; %d records are with other members, or have to wait, as for a download"
                        .formatted(group, remaining);
    }

    private boolean shouldContinue() {
        return printed < maxRecords && !stopRequest.isRequested();
    }

    /// Returns whether there was anything.
    private boolean printNext() throws Exception {
        int wanted = worker != null ? 1 : (int) Math.min(maxRecords - printed, RECORDS_PER_FETCH);
        boolean isExact = worker != null || maxRecords != Long.MAX_VALUE;
        var delivery = member.poll(wanted, isExact).orElse(null);
        if (delivery == null) return false;
        var records = delivery.records();
        // old releases of Kafka know no exact limit; if the release fails, the locks expire
        int count = isExact ? Math.min(wanted, records.size()) : records.size();
        var _ = delivery.acknowledge(records.subList(count, records.size()), Verdict.RELEASE);
        if (worker == null) print(records.subList(0, count), delivery);
        else worker.run(decode(records.getFirst()), delivery);
        printed += count;
        return true;
    }

    private void print(List<ConsumerRecord<byte[], byte[]>> records, Delivery delivery) throws InterruptedException {
        for (var record : records) printer.print(decode(record));
        printer.out().flush();
        delivery.acknowledge(records, Verdict.ACCEPT)
                .ifPresent(reason -> notes.accept("some records may be delivered again: " + reason));
    }

    private ConsumerRecord<byte[], byte[]> decode(ConsumerRecord<byte[], byte[]> record) {
        return decoder == null ? record : decoder.decode(record);
    }
}
