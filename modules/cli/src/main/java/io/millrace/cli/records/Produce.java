package io.millrace.cli.records;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.ClientSettings;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.InputLines;
import io.millrace.cli.command.InterruptHandler;
import io.millrace.cli.command.MissingRights;
import io.millrace.cli.csv.CsvOptions;
import io.millrace.cli.csv.CsvTable;
import io.millrace.cli.query.TopicCheck;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.schema.RegistryOptions;
import io.millrace.cli.schema.SchemaEncoder;
import io.millrace.client.LimitedSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.config.SpellingSuggestion;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `millrace produce TOPIC [VALUE...]`: sends records from arguments, files or standard input.
@Command(
        name = "produce",
        description = "Send records: values from the command line, from files, or lines of standard input.",
        footer = {
            "",
            "Examples: echo hello | millrace produce greetings",
            "          millrace produce greetings hello --key world",
            "          millrace produce orders '{\"id\":7}' --schema orders-value",
            "          millrace produce reminders 'pay order 7' --delay 30m",
            "          millrace consume a --json | millrace produce b --format json",
            "          millrace produce customers --format csv --key-column id < customers.csv",
            "JSON input, as lines or an array: {\"key\",\"value\",\"headers\",\"partition\",\"timestamp\"}; only value"
                    + " is",
            "required, null is a tombstone, keyBase64 and valueBase64 take bytes. Text is sent byte for byte;",
            "--text-file reads it as a file from Windows: without a byte-order mark and CR, and UTF-16 as UTF-8.",
            "CSV: each row becomes a JSON object of strings, named by the header. All rows are checked first.",
            "It stops at the first record that cannot be sent, with exit code 1, unless --keep-going is given.",
            "--verbose --json: {\"topic\",\"partition\",\"offset\",\"timestamp\"} per record."
        })
public final class Produce extends CliCommand {

    /// How much longer than its delivery timeout the producer may take to report failed records.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    /// A frozen node holds up the records for no longer, if the lookup of their topic is only for a note.
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

    @Mixin
    private final ConnectionOptions connectionOptions = new ConnectionOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to send to.")
    private String topic = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "VALUE", description = "Values to send.")
    private List<String> values = new ArrayList<>();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Send a file's contents as one value, or its rows with --format csv. May be repeated.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--key", paramLabel = "KEY", description = "Key of all records that have none of their own.")
    private @Nullable String key;

    @Option(
            names = "--key-separator",
            paramLabel = "SEP",
            description = "Lines are KEY SEP VALUE; \\t stands for a tab.")
    private @Nullable String separator;

    @Option(names = "--header", paramLabel = "KEY=VALUE", description = "Header of every record. May be repeated.")
    private List<String> headers = new ArrayList<>();

    @Mixin
    private final DelayOptions delays = new DelayOptions();

    @Option(names = "--format", paramLabel = "FORMAT", description = "text (default), json, csv, hex or base64.")
    private String format = "text";

    @Mixin
    private final CsvOptions csv = new CsvOptions();

    @Option(names = "--text-file", description = "Standard input is a text file of any system, not lines of bytes.")
    private boolean isTextFile;

    @Option(
            names = "--schema",
            paramLabel = "SUBJECT",
            description = "Values are JSON: encode them by the latest schema of this subject.")
    private @Nullable String schema;

    @Option(names = "--key-schema", paramLabel = "SUBJECT", description = "As --schema, for keys.")
    private @Nullable String keySchema;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Option(names = "--partition", paramLabel = "N", description = "Send to this partition. Default: by key.")
    private @Nullable Integer partition;

    @Option(names = "--compression", paramLabel = "CODEC", description = "none (default), gzip, snappy, lz4 or zstd.")
    private @Nullable String compression;

    @Option(names = "--acks", paramLabel = "N", description = "Acknowledgements to wait for: all (default), 1 or 0.")
    private @Nullable String acks;

    @Option(names = "--rate", paramLabel = "N", description = "At most so many records per second.")
    private double rate = Double.POSITIVE_INFINITY;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Send N records: repeat values and files as often as needed; take N lines of input.")
    private @Nullable Long count;

    @Option(names = "--keep-going", description = "Continue after a record that could not be sent.")
    private boolean keepGoing;

    @Option(
            names = {"-v", "--verbose"},
            description = "Print the partition and offset of each record.")
    private boolean verbose;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print no summary.")
    private boolean quiet;

    @Option(names = "--json", description = "Print the summary as JSON; with --verbose, one object per record.")
    private boolean json;

    @Spec
    private @Nullable CommandSpec spec;

    /// Empty until the input of `--format csv` has been read.
    private final List<CsvTable> tables = new ArrayList<>();

    @Override
    public int run() throws Exception {
        prepareCodecs();
        var parser = createParser();
        validate();
        if (schema != null) parser.encodeValuesWith(createEncoder(schema)::encode);
        if (keySchema != null) parser.encodeKeysWith(createEncoder(keySchema)::encode);
        var input = new PeekingSource(() -> openSource(parser));
        InputHints.ofValues(topic, values, typedArguments()).ifPresent(this::warn);
        if (isTextFile && !files.isEmpty() && !isCsv())
            warn("--file sends a whole file as one record, byte for byte; for its lines, use --text-file < FILE");
        var creation = checkBeforeCreatingTopic(input);
        var properties = connectionOptions.properties(context());
        // Large records are left to the broker to reject, which fails only the record concerned.
        properties.putIfAbsent("max.request.size", RecordSource.MAX_RECORD_BYTES + (1 << 20));
        properties.putIfAbsent("buffer.memory", (long) RecordSource.MAX_RECORD_BYTES + (32 << 20));
        var deliveryTimeout = ClientSettings.fitToProducer(properties, connectionOptions.timeout());
        if (acks != null) properties.put("acks", acks);
        if ("0".equals(acks) || "1".equals(acks)) properties.put("enable.idempotence", "false");
        if (compression != null) properties.put("compression.type", compression);

        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            int partitions = TopicCheck.awaitPartitionCount(producer, topic, properties);
            creation.ifPresent(this::note);
            if (partition != null && partition >= partitions)
                throw TopicQueries.partitionNotFound(topic, partition, partitions);
            if (delays.isSet()) requireDelays();
            if (isCsv() && input.peek() != null) checkKeysOfTables();
            var sender = new RecordSender(producer, new RecordRateLimiter(rate), keepGoing, this::printSent);
            // Longer than the delivery timeout, so that the producer reports why a record has failed.
            var timeout = deliveryTimeout.plus(GRACE_PERIOD);
            try (var _ = new InterruptHandler(() -> interrupt(sender), Duration.ZERO);
                    var check = new DeliveryHeaderCheck(() -> connectionOptions.admin(context()))) {
                var partitioner = new DeclaredPartitioner(producer, () -> connectionOptions.admin(context()));
                return sendAll(sender, input, parser, partitioner, check, timeout);
            }
        }
    }

    /// The producer creates a missing topic, which a command that fails must not leave behind.
    /// Standard input is awaited only for a missing topic, so that a wrong address is reported at once.
    ///
    /// @return what to tell the user when the topic has been created; empty if it exists
    private Optional<String> checkBeforeCreatingTopic(PeekingSource input) throws Exception {
        boolean isStandardInput = values.isEmpty() && files.isEmpty();
        var first = isStandardInput ? null : input.peek();
        boolean isParsed = !format.equalsIgnoreCase("text")
                || separator != null
                || schema != null
                || keySchema != null
                || isTextFile;
        var wanted = first == null ? partition : first.partition();
        boolean mayDelay = delays.isSet()
                || (first == null
                        ? headers.stream().anyMatch(header -> header.startsWith("deliver-"))
                        : DeliveryHeaderCheck.needsDelays(first));
        boolean needsCheck = (isStandardInput && isParsed) || mayDelay || (wanted != null && wanted != 0);
        try (var admin = connectionOptions.admin(context())) {
            var kafka = ClusterAdmin.kafka(admin);
            var lookup = needsCheck ? kafka : new LimitedSender(kafka, LOOKUP_TIMEOUT);
            if (!PlannedTopic.isMissing(lookup, topic)) return Optional.empty();
            if (needsCheck) checkForNewTopic(PlannedTopic.find(kafka, topic).orElse(null), input);
            var similar = SpellingSuggestion.suggestWord(topic, TopicQueries.topicNames(kafka));
            return Optional.of("created topic %s, which did not exist".formatted(topic)
                    + similar.map(name -> "; did you mean " + name + "?").orElse(""));
        } catch (RetriableException | UnansweredException e) {
            if (needsCheck) throw e;
            return Optional.empty(); // the producer tries for itself, and reports the error if it lasts
        }
    }

    /// @param planned null if the cluster does not tell how it would create the topic
    private void checkForNewTopic(@Nullable PlannedTopic planned, PeekingSource input) throws Exception {
        if (planned != null && delays.isSet()) planned.requireDelays();
        if (planned != null && partition != null) planned.requirePartition(partition, ExitCode.NOT_FOUND);
        var first = input.peek();
        if (planned != null && first != null && DeliveryHeaderCheck.needsDelays(first)) planned.requireDelays();
        if (planned != null && first != null && first.partition() != null && !keepGoing)
            planned.requirePartition(first.partition(), ExitCode.FAILED);
    }

    private void requireDelays() throws Exception {
        try (var admin = connectionOptions.admin(context())) {
            DeliveryHeaderCheck.requireDelays(ClusterAdmin.kafka(admin), topic);
        }
    }

    private void checkKeysOfTables() throws Exception {
        var withoutKey = tables.stream()
                .flatMap(table -> table.firstWithoutKey().stream())
                .findFirst();
        if (withoutKey.isEmpty()) return;
        try (var admin = connectionOptions.admin(context())) {
            CsvSource.requireOptionalKeys(ClusterAdmin.kafka(admin), topic, withoutKey.get());
        }
    }

    /// Runs on the shutdown thread. The main thread may be blocked reading input, so this also prints the summary.
    private void interrupt(RecordSender sender) {
        sender.interrupt();
        finish(sender, GRACE_PERIOD);
    }

    private int sendAll(
            RecordSender sender,
            RecordSource input,
            RecordParser parser,
            DeclaredPartitioner partitioner,
            DeliveryHeaderCheck check,
            Duration timeout)
            throws Exception {
        CommandException inputError = null;
        try {
            for (var source = input; sender.shouldContinue(); ) {
                if (count != null && sender.accepted() >= count) break;
                var record = source.next();
                if (record == null && repeatsInput() && sender.accepted() > 0) {
                    source = openSource(parser);
                    continue;
                }
                if (record == null) break;
                check.require(record);
                sender.send(partitioner.place(record));
            }
        } catch (CommandException e) {
            inputError = e;
        }
        finish(sender, timeout);
        if (inputError != null) throw inputError;
        if (sender.isTimedOut()) throw new TimeoutException("not all records were acknowledged");
        return sender.failed() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    /// Waits for the records in flight and prints the summary. Called by two threads on an interrupt; only the
    /// first call prints, and the other returns after that.
    private synchronized void finish(RecordSender sender, Duration timeout) {
        if (!sender.finish(timeout)) return;
        boolean printsJson = json && !verbose;
        if (printsJson) print(sender.summaryAsJson(topic));
        out().flush();
        if (printsJson && sender.failed() == 0) return;
        if (!quiet || sender.failed() > 0) note(sender.summary(topic));
        if (sender.hasFailedForTime()) explainTimeout();
        var refusal = sender.refusal();
        var hint = refusal == null ? null : explain(refusal).hint();
        if (hint != null) noteWithCommand("  " + hint);
    }

    /// The producer retries until its timeout, and then reports only that. If a disk is the reason, this says so.
    private void explainTimeout() {
        try (var admin = connectionOptions.admin(context())) {
            for (var node : NodeStatus.all(ClusterAdmin.kafka(admin)))
                if (!node.diskProblems().isEmpty())
                    note("node %d: %s".formatted(node.id(), String.join("; ", node.diskProblems())));
        } catch (Exception _) {
            // The timeout is reported already, and nothing more is known.
        }
    }

    /// Whether values or files are sent repeatedly, until `--count` is reached.
    private boolean repeatsInput() {
        return count != null && !(values.isEmpty() && files.isEmpty());
    }

    private RecordSource openSource(RecordParser parser) throws CommandException, IOException {
        if (isCsv()) return openTables(parser);
        if (!files.isEmpty()) return RecordSource.files(files, parser);
        if (!values.isEmpty()) return RecordSource.arguments(values, parser);
        if (context().isInputTerminal()) note("one record per line; end with Ctrl-D");
        if (format.equalsIgnoreCase("json"))
            return new JsonRecordSource(InputLines.open(context().in()), parser);
        // only in plain values is every byte data
        boolean isText = isTextFile || !format.equalsIgnoreCase("text") || schema != null;
        var lines = isText
                ? InputLines.open(context().in())
                : InputHints.watchRaw(InputLines.raw(context().in()), this::warn);
        if (isTextFile) InputHints.watchText(lines, this::warn);
        return RecordSource.lines(lines, parser);
    }

    private boolean isCsv() {
        return format.equalsIgnoreCase("csv");
    }

    private RecordSource openTables(RecordParser parser) throws CommandException, IOException {
        if (tables.isEmpty()) {
            if (files.isEmpty() && context().isInputTerminal())
                note("a header, then one row per line; end with Ctrl-D");
            if (files.isEmpty()) tables.add(csv.read(context().in(), this::note));
            for (var file : files) tables.add(csv.read(file, this::note));
            if (schema != null || keySchema != null) new CsvSource(tables, parser).checkAll();
        }
        return new CsvSource(tables, parser);
    }

    /// The command line before picocli has replaced each `@FILE` by the words in the file.
    private List<String> typedArguments() {
        return Objects.requireNonNull(spec)
                .root()
                .commandLine()
                .getParseResult()
                .originalArgs();
    }

    private void warn(String text) {
        note("warning: " + text);
    }

    private void printSent(RecordSender.Sent record) {
        if (!verbose) return;
        if (json) {
            print(Json.object(
                    "topic", topic,
                    "partition", record.partition(),
                    "offset", record.offset(),
                    "timestamp", record.timestampMs()));
        } else {
            out().println("%s partition %d offset %d".formatted(topic, record.partition(), record.offset()));
        }
    }

    private void validate() throws CommandException {
        if (!files.isEmpty() && !values.isEmpty()) throw CommandException.usage("values and --file cannot be mixed");
        csv.validate(isCsv(), key != null);
        if (isCsv() && !values.isEmpty())
            throw CommandException.usage("--format csv takes no values: use --file FILE, or standard input");
        if (isCsv() && separator != null)
            throw CommandException.usage("--key-separator and --format csv cannot be mixed: use --key-column");
        if (!files.isEmpty() && !format.equals("text") && !isCsv())
            throw CommandException.usage("--file and --format cannot be mixed: files are sent byte for byte");
        if (!files.isEmpty() && separator != null)
            throw CommandException.usage("--file and --key-separator cannot be mixed: use --key");
        if (!(rate > 0)) throw CommandException.usage("--rate must be above 0");
        if (count != null && count < 1) throw CommandException.usage("--count must be at least 1");
        if (partition != null && partition < 0) throw CommandException.usage("--partition must not be negative");
        requireOneOf("--acks", acks, "all", "1", "0", "-1");
        requireOneOf("--compression", compression, "none", "gzip", "snappy", "lz4", "zstd");
    }

    private static void requireOneOf(String option, @Nullable String value, String... valid) throws CommandException {
        if (value != null && !List.of(valid).contains(value)) {
            throw CommandException.usage(option + ": '" + value + "' is none of " + String.join(", ", valid));
        }
    }

    private SchemaEncoder createEncoder(String subject) throws Exception {
        try (var admin = connectionOptions.admin(context());
                var connection = registry.connect(context(), admin)) {
            return SchemaEncoder.load(connection, subject);
        }
    }

    private RecordParser createParser() throws CommandException {
        var inputFormat = isCsv() ? new Format.Plain(Codec.TEXT) : Format.parse(format.toLowerCase(Locale.ROOT));
        if (inputFormat instanceof Format.Templated)
            throw CommandException.usage("--format: templates are only for consume");
        if (separator != null && inputFormat instanceof Format.JsonLines) {
            throw CommandException.usage("--key-separator and --format json cannot be mixed: the key is a field");
        }
        if (separator != null && separator.isEmpty()) throw CommandException.usage("--key-separator is empty");
        var all = new ArrayList<Header>();
        for (var header : headers) {
            int equals = header.indexOf('=');
            if (equals < 1) throw CommandException.usage("--header: '" + header + "' is not KEY=VALUE");
            all.add(new RecordHeader(
                    header.substring(0, equals), header.substring(equals + 1).getBytes(StandardCharsets.UTF_8)));
        }
        if (delays.isSet()) all.add(delays.header());
        return new RecordParser(
                topic, inputFormat, separator == null ? null : Template.unescape(separator), key, partition, all);
    }

    @Override
    public CommandException explain(Exception thrown) {
        if (thrown instanceof IOException) return ErrorExplanation.ofLocal(thrown);
        return ErrorExplanation.ofCluster(
                thrown, new MissingRights(Operation.WRITE, topic), connectionOptions, context());
    }
}
