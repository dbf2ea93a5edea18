package io.millrace.cli.dlq;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.NodeRequest;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.json.Json;
import io.millrace.wire.RedriveCheckField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace dlq redrive TOPIC`: sends dead letters back to their source.
@Command(
        name = "redrive",
        description = "Send dead letters back to the topics and partitions that they are from.",
        footer = {
            "",
            "They keep key, value and headers, without those that say where they are from. Each is sent back once,",
            "even if the command is repeated or interrupted: the committed offsets of the group TOPIC.redrive say",
            "which ones were sent, in one transaction with the records. They stay in the dead-letter topic until",
            "dlq purge.",
            "All groups that read the source get them again, also those that have processed them.",
            "If a dead letter has no copy of its record, the record is read from its source, while it is there.",
            "With access control, those stay that somebody may have written who may not write to their source.",
            "Examples: millrace dlq redrive dlq.billing --dry-run",
            "          millrace dlq redrive orders.DLT --reason timeout --older-than 10m",
            "JSON: {\"topic\",\"dryRun\",\"redriven\",\"sources\":{\"TOPIC\":COUNT},\"duplicates\",\"withoutSource\",",
            "  \"withoutContent\",\"unconfirmed\":{\"TOPIC\":COUNT},\"more\"}"
        })
final class DlqRedrive extends AdminCommand {

    @Parameters(paramLabel = "TOPIC", description = "A dead-letter topic.")
    private String topic = "";

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    @Option(names = "--max", paramLabel = "N", description = "Send N records at most.")
    private long max = Long.MAX_VALUE;

    @Option(names = "--trust-headers", description = "Also send those whose headers may be forged. Needs --source.")
    private boolean trustsHeaders;

    @Option(names = "--dry-run", description = "Only say what would be sent.")
    private boolean isDryRun;

    /// The numbers of partitions; 0 for a topic that does not exist.
    private final Map<String, Integer> partitionCounts = new HashMap<>();

    @Override
    public void validate() throws CommandException {
        if (max < 1) throw CommandException.usage("--max must be at least 1");
        filter.validate();
        if (trustsHeaders && filter.selection().source() == null)
            throw CommandException.usage("--trust-headers needs the topic to trust: --source TOPIC");
    }

    @Override
    public int execute(Admin admin) throws Exception {
        try (var reader = DeadLetterReader.open(this, connectionOptions, admin, topic);
                var records = new SourceRecords(connectionOptions.properties(context()), connectionOptions.timeout())) {
            if (isDryRun) reader.readProgress(admin);
            print(isDryRun ? select(admin, reader, records, _ -> {}) : redrive(admin, reader, records));
        }
        return ExitCode.OK;
    }

    /// Ends the transactions of other redrives before it reads the progress. So two that run at the same time do
    /// not send the same record.
    private Redrive.Result redrive(Admin admin, DeadLetterReader reader, SourceRecords records) throws Exception {
        var properties = connectionOptions.properties(context());
        properties.put("transactional.id", RedriveProgress.groupOf(topic));
        properties.putAll(RedriveTransaction.PRODUCER_PROPERTIES);
        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            reader.awaitProgress();
            var transaction = new RedriveTransaction(producer, reader, topic);
            var result = select(admin, reader, records, transaction::add);
            transaction.commit();
            return result;
        }
    }

    /// Gets the records to send.
    @FunctionalInterface
    private interface Receiver {
        void accept(Redrive.SourceRecord record) throws CommandException;
    }

    private Redrive.Result select(Admin admin, DeadLetterReader reader, SourceRecords records, Receiver receiver)
            throws Exception {
        var redrive = new Redrive(topic, filter.selection(), max, reader.states());
        reader.read(letter -> {
            var candidate = redrive.next(letter);
            if (candidate != null && isConfirmed(admin, redrive, candidate)) {
                var origin = candidate.origin();
                int partitions = partitionCount(admin, origin.topic());
                var found = candidate.isAtSource(partitions) ? records.find(origin) : null;
                var record = redrive.complete(candidate, partitions, found);
                if (record != null) receiver.accept(record);
            }
            return !redrive.hasMore();
        });
        return redrive.result();
    }

    /// True also if the source does not exist: that is counted otherwise.
    private boolean isConfirmed(Admin admin, Redrive redrive, Redrive.Candidate candidate) throws Exception {
        return trustsHeaders
                || partitionCount(admin, candidate.origin().topic()) == 0
                || redrive.isConfirmed(candidate, source -> obstacle(admin, source));
    }

    private Optional<String> obstacle(Admin admin, String source) throws Exception {
        var request = new MetadataRequest(RedriveCheckField.newRequest(topic, source), RedriveCheckField.VERSION);
        var response = (MetadataResponse) NodeRequest.sendToAny(admin, request, connectionOptions.timeout());
        return RedriveCheckField.obstacle(response.data());
    }

    private int partitionCount(Admin admin, String source) throws Exception {
        var known = partitionCounts.get(source);
        if (known != null) return known;
        int count = 0;
        try {
            var described = TopicQueries.describeExisting(admin, List.of(source));
            if (!described.isEmpty()) count = described.getFirst().partitions().size();
        } catch (InvalidTopicException _) {
            // The name is from a header, which anybody may have written: there is no such topic.
        }
        partitionCounts.put(source, count);
        return count;
    }

    private void print(Redrive.Result result) {
        if (json) {
            var unconfirmed = new TreeMap<String, Long>();
            result.unconfirmed().forEach((source, left) -> unconfirmed.put(source, left.records()));
            print(Json.object(
                    "topic",
                    topic,
                    "dryRun",
                    isDryRun,
                    "redriven",
                    result.redriven(),
                    "sources",
                    result.sources(),
                    "duplicates",
                    result.duplicates(),
                    "withoutSource",
                    result.withoutSource(),
                    "withoutContent",
                    result.withoutContent(),
                    "unconfirmed",
                    unconfirmed,
                    "more",
                    result.hasMore()));
            return;
        }
        var verb = isDryRun ? "would send " : "sent ";
        if (result.redriven() == 0) out().println("nothing to send");
        result.sources()
                .forEach(
                        (source, count) -> out().println(verb + CountFormat.format(count, "record") + " to " + source));
        if (result.duplicates() > 0) note(CountFormat.format(result.duplicates(), "duplicate") + " left out");
        if (result.withoutSource() > 0)
            note(CountFormat.format(result.withoutSource(), "record")
                    + " left out: no headers say where they are from, or the topic does not exist");
        if (result.withoutContent() > 0)
            note(CountFormat.format(result.withoutContent(), "dead letter")
                    + " left out: without a copy of the record, which cannot be read at its source, or is deleted");
        result.unconfirmed()
                .forEach((source, left) ->
                        note("%s left out: %s. If they are genuine: millrace dlq redrive %s --source %s --trust-headers"
                                .formatted(
                                        CountFormat.format(left.records(), "dead letter"),
                                        left.reason(),
                                        topic,
                                        source)));
        if (result.hasMore()) note("there are more than --max " + max);
    }
}
