package io.millrace.cli.records;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.ClientSettings;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.InterruptHandler;
import io.millrace.cli.command.MissingRights;
import io.millrace.cli.query.ConsumerPositions;
import io.millrace.cli.query.PlaceOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.schema.RegistryOptions;
import io.millrace.cli.schema.TopicSchemas;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.offset.TopicPosition;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.FieldFilter;
import io.millrace.model.Splits;
import io.millrace.model.access.Operation;
import io.millrace.registry.Decoding;
import io.millrace.registry.schema.RecordPart;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace consume TOPIC`: prints records, of chosen partitions or as a member of a group.
@Command(
        name = "consume",
        description = "Print the records of a topic up to its current end, or continuously with --follow.",
        footer = {
            "",
            "PLACE: earliest, latest, an offset, end-N (the last N of each partition), -1h, 2026-11-21T08:00:00Z,"
                    + " @MILLIS.",
            "Without --from it starts at the earliest record, with --follow at the latest.",
            "With --group it continues from the committed offsets; --from applies only to partitions without one.",
            "With --share-group it prints what the group delivers, and accepts it.",
            "With either group, a pipe needs --max, --exec or --take-all, because its reader may end early.",
            "--exec accepts a job if the command ends with exit code 0, and else releases it for a retry. The command",
            "gets the exact value, or what --json or --format prints, and MILLRACE_JOB_KEY, _HEADERS, _OFFSET and more.",
            "Template: %%t topic, %%p partition, %%o offset, %%k key, %%v value, %%h headers, %%T timestamp in ms,",
            "%%D timestamp as a date, %%%% a percent sign; \\n \\t \\r \\0 \\\\ are read as usual.",
            "Examples: millrace consume orders --from -10",
            "          millrace consume orders -f --format '%%D %%k: %%v'",
            "          millrace consume jobs --share-group jobs --follow --exec ./resize.sh",
            "JSON, one object per line: {\"topic\",\"partition\",\"offset\",\"timestamp\",\"key\",\"value\",",
            "  \"headers\":[{\"key\",\"value\"}]}; keyBase64 and valueBase64 for bytes that are no text."
        })
public final class Consume extends CliCommand {

    private static final String READ_COMMITTED = "read_committed";

    @Mixin
    private final ConnectionOptions connectionOptions = new ConnectionOptions();

    @Parameters(paramLabel = "TOPIC", description = "Topic to read.")
    private String topic = "";

    @Option(names = "--from", paramLabel = "PLACE", description = "Where to start.")
    private @Nullable String from;

    @Option(names = "--from-beginning", hidden = true, description = "What Kafka's tool calls --from earliest.")
    void fromBeginning(boolean isSet) {
        if (isSet) from = "earliest";
    }

    @Option(names = "--until", paramLabel = "PLACE", description = "Where to stop: the first record not printed.")
    private @Nullable String until;

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition. May be repeated.")
    private Set<Integer> partitions = new LinkedHashSet<>();

    @Option(names = "--group", paramLabel = "NAME", description = "Read as a member of this group, and commit offsets.")
    private @Nullable String group;

    @Option(
            names = "--share-group",
            paramLabel = "NAME",
            description = "Read as a member of this share group, and accept each record when it is printed.")
    private @Nullable String shareGroup;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "With --share-group: give each record to this shell command on standard input.")
    private @Nullable String exec;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep waiting for new records at the end, until Ctrl-C.")
    private boolean follow;

    @Option(names = "--max", paramLabel = "N", description = "Stop after N records.")
    private long max = Long.MAX_VALUE;

    @Option(
            names = "--take-all",
            description = "With a group: commit or accept all that is written to a pipe, whether it is read or not.")
    private boolean takesAll;

    @Option(names = "--max-messages", hidden = true, description = "What Kafka's tool calls --max.")
    void maxMessages(@Nullable Long count) {
        if (count != null) max = count;
    }

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "text (default), json, hex, base64, or a template such as '%%p:%%o %%k=%%v'.")
    private String format = "text";

    @Option(names = "--json", description = "The same as --format json.")
    private boolean json;

    @Option(names = "--keys", description = "Print the key and a tab before the value.")
    private boolean keys;

    @Option(names = "--headers", description = "Print the headers and a tab before that.")
    private boolean headers;

    @Option(names = "--timestamps", description = "Print the timestamp in UTC and a tab before that.")
    private boolean timestamps;

    @Option(names = "--delimiter", paramLabel = "TEXT", description = "Printed after each record. Default: \\n")
    private String delimiter = "\\n";

    @Option(names = "--decode", description = "Print keys and values that begin with a schema id as JSON.")
    private boolean decode;

    @Option(names = "--key-as", paramLabel = "TYPE", description = "Decode keys: " + Decoding.NAMES + ".")
    private @Nullable String keyAs;

    @Option(names = "--value-as", paramLabel = "TYPE", description = "The same for values.")
    private @Nullable String valueAs;

    @Option(
            names = "--field",
            paramLabel = "PATH=VALUE",
            description = "Only records with this field in their JSON, such as customer.city=Oslo.")
    private @Nullable String field;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description = "read_committed (default) or read_uncommitted: also records of open or aborted transactions.")
    private @Nullable String isolation;

    @Override
    public int run() throws Exception {
        prepareCodecs();
        long nowMs = System.currentTimeMillis();
        var printer = createPrinter();
        var begin = from == null
                ? (follow ? new TopicPosition.Latest() : new TopicPosition.Earliest())
                : PlaceOption.position(from, nowMs);
        var end = until == null ? new TopicPosition.Latest() : PlaceOption.position(until, nowMs);
        validate(begin);
        refusePipe();
        if (shareGroup != null) return consumeShared(shareGroup, printer);
        var properties = connectionOptions.properties(context());
        ClientSettings.fitToConsumer(properties);
        properties.putIfAbsent("allow.auto.create.topics", "false");
        properties.put("isolation.level", isolation == null ? READ_COMMITTED : isolation);
        properties.put("enable.auto.commit", "false");
        if (group != null) {
            properties.put("group.id", group);
            if (from != null || !follow) properties.putIfAbsent("auto.offset.reset", autoOffsetReset(begin, nowMs));
        } else {
            properties.put("auto.offset.reset", "earliest");
        }

        var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        var stop = new StopRequest(consumer::wakeup);
        // Closed in reverse order: after an interrupt the process waits until the consumer has left its group.
        try (var _ = new InterruptHandler(stop, Duration.ofSeconds(10));
                var admin = follow || group != null ? connectionOptions.admin(context()) : null;
                consumer;
                var decoder = createDecoder(printer.format())) {
            var loop = new ConsumeLoop(consumer, printer, max, stop, ConsumeLoop.REFETCH_TIME);
            if (decoder != null) loop.decodeWith(decoder);
            if (field != null) loop.select(FieldFilter.parse(field).orElseThrow());
            var chosen = selectedPartitions(consumer);
            if (admin != null) {
                var identity = new TopicIdentity(ClusterAdmin.kafka(admin), topic);
                loop.restartWhen(identity::hasChanged);
                loop.readParentsFirst(identity::splits, partitions.isEmpty());
            } else if (chosen.size() > 1) {
                var splits = findSplits();
                loop.readParentsFirst(() -> splits, false);
            }
            return consumeTopic(consumer, chosen, stop, loop, begin, end);
        } catch (InconsistentGroupProtocolException | GroupIdNotFoundException e) {
            throw explainGroupType(e);
        } catch (WakeupException e) {
            if (!stop.isRequested()) throw e;
            return ExitCode.INTERRUPTED;
        } catch (DamagedRecordException damage) {
            throw explainDamage(damage, properties);
        }
    }

    private Splits findSplits() throws Exception {
        try (var admin = connectionOptions.admin(context())) {
            return new TopicIdentity(ClusterAdmin.kafka(admin), topic).splits();
        }
    }

    /// Reads as a member of a share group. If only some records are wanted, the others stay available to its other
    /// members.
    private int consumeShared(String name, RecordPrinter printer) throws Exception {
        try (var admin = connectionOptions.admin(context());
                var ofSessions = connectionOptions.admin(context());
                var decoder = createDecoder(printer.format())) {
            var kafka = ClusterAdmin.kafka(admin);
            var partitions = TopicQueries.partitions(TopicQueries.describe(kafka, topic), Set.of());
            var earlier = EarlierRecords.of(kafka, name, topic, partitions, this::noteWithCommand);
            var stop = new StopRequest(() -> {}); // a poll is short
            try (var _ = new InterruptHandler(stop, Duration.ofSeconds(10));
                    var membership = ShareMembership.join(kafka, name, topic);
                    var member = new ShareMember(ClusterAdmin.kafka(ofSessions), membership)) {
                var loop = new ShareConsumeLoop(member, stop, printer, max, decoder, this::note);
                var worker = exec == null ? null : new JobWorker(stop, new JobProgram(exec, printer), this::note);
                if (worker != null) loop.runWith(worker);
                if (follow) loop.follow(earlier);
                else loop.printAll(kafka, name, partitions, connectionOptions.timeout(), earlier);
                if (worker != null) note(worker.summary());
                if (stop.isRequested()) return ExitCode.INTERRUPTED;
                return worker != null && worker.hasFailures() ? ExitCode.FAILED : ExitCode.OK;
            } catch (GroupIdNotFoundException e) {
                throw explainGroupType(e);
            }
        }
    }

    /// A write to a pipe succeeds long before its reader has used the bytes, and `head` never uses them.
    private void refusePipe() throws CommandException {
        boolean isMeant = takesAll || max != Long.MAX_VALUE || exec != null;
        if (isMeant || (group == null && shareGroup == null) || !out().isPipe()) return;
        throw CommandException.usage(
                "%s every record that is written to the pipe, even if the reader ends early, as head does"
                        .formatted(group == null ? "--share-group would accept" : "--group would commit"),
                "say what you mean with --max N%s or --take-all. To look without taking: millrace consume %s"
                        .formatted(group == null ? ", --exec COMMAND" : "", shellWord(topic)));
    }

    /// Kafka's errors do not say that another option reads with this group.
    private Exception explainGroupType(ApiException thrown) throws Exception {
        var name = group == null ? shareGroup : group;
        if (name == null) return thrown;
        boolean isShared;
        try (var admin = connectionOptions.admin(context())) {
            isShared = GroupDescription.of(ClusterAdmin.kafka(admin), name).isShared();
        }
        if (isShared == (shareGroup != null)) return thrown;
        return new CommandException(
                explain(thrown).exitCode(),
                "group %s is a %s group".formatted(name, isShared ? "share" : "consumer"),
                "read with it: millrace consume %s --%s %s"
                        .formatted(shellWord(topic), isShared ? "share-group" : "group", shellWord(name)),
                thrown);
    }

    /// Finds the end of the corrupt records and builds the error message. Uses a new consumer without a group,
    /// since the first one is closed.
    private CommandException explainDamage(DamagedRecordException damage, Map<String, Object> properties) {
        var ungrouped = new HashMap<>(properties);
        ungrouped.remove("group.id");
        ungrouped.remove("group.instance.id");
        ungrouped.put("auto.offset.reset", "earliest");
        ungrouped.put("max.poll.records", 1);
        try (var consumer = new KafkaConsumer<>(ungrouped, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var search = new DamageSearch(consumer, damage.partition(), connectionOptions.timeout());
            return damage.unreadableOffsets(search.firstReadableAfter(damage.offset()))
                    .toException(group, damage.thrown());
        }
    }

    private int consumeTopic(
            Consumer<byte[], byte[]> consumer,
            Set<TopicPartition> chosen,
            StopRequest stop,
            ConsumeLoop loop,
            TopicPosition begin,
            TopicPosition end)
            throws Exception {
        if (group != null) {
            loop.consumeInGroup(topic, !follow, connectionOptions.timeout());
            if (!stop.isRequested() && loop.hasNoPartitions())
                note("group " + group + " has assigned all partitions to its other members");
        } else {
            var lookup = new ConsumerPositions(consumer);
            var first = begin instanceof TopicPosition.Last(long count) && count <= LastRecords.MAX_COUNT
                    ? findLast(consumer, chosen, (int) count)
                    : lookup.resolve(begin, chosen);
            loop.consumeAssigned(first, follow ? Map.of() : lookup.resolve(end, chosen));
        }
        return stop.isRequested() ? ExitCode.INTERRUPTED : ExitCode.OK;
    }

    private Map<TopicPartition, Long> findLast(Consumer<byte[], byte[]> consumer, Set<TopicPartition> chosen, int count)
            throws Exception {
        var search = new LastRecords(consumer, connectionOptions.timeout());
        var found = search.find(chosen, new ConsumerPositions(consumer).bounds(chosen), count);
        if (search.hasTimedOut())
            note("the search for the last records has timed out, so some may be missing; raise --timeout");
        return found;
    }

    private Set<TopicPartition> selectedPartitions(Consumer<byte[], byte[]> consumer) throws CommandException {
        var found = consumer.partitionsFor(topic);
        if (found == null || found.isEmpty()) {
            throw TopicQueries.notFound(topic, consumer.listTopics().keySet());
        }
        var all = found.stream()
                .map(p -> new TopicPartition(topic, p.partition()))
                .collect(Collectors.toCollection(() -> new TreeSet<>(PartitionOffsets.ORDER)));
        for (int partition : partitions) {
            if (!all.contains(new TopicPartition(topic, partition))) {
                throw TopicQueries.partitionNotFound(topic, partition, all.size());
            }
        }
        if (!partitions.isEmpty()) all.removeIf(p -> !partitions.contains(p.partition()));
        return all;
    }

    private void validate(TopicPosition begin) throws CommandException {
        if (max < 1) throw CommandException.usage("--max must be at least 1");
        if (follow && until != null) throw CommandException.usage("--follow and --until cannot be mixed");
        if (isolation != null && !List.of(READ_COMMITTED, "read_uncommitted").contains(isolation)) {
            throw CommandException.usage(
                    "--isolation: '" + isolation + "' is neither read_committed nor read_uncommitted");
        }
        if (field != null && FieldFilter.parse(field).isEmpty())
            throw CommandException.usage("--field takes PATH=VALUE, such as customer.city=Oslo");
        if (field != null && (group != null || shareGroup != null))
            throw CommandException.usage("--field cannot be used with a group, which would lose the other records");
        if (exec != null && exec.isBlank()) throw CommandException.usage("--exec is empty");
        if (exec != null && shareGroup == null)
            throw CommandException.usage(
                    "--exec needs --share-group, which can retry a single record",
                    "for a queue: millrace consume %s --share-group %1$s --exec COMMAND".formatted(shellWord(topic)));
        if (shareGroup != null) validateShared(shareGroup);
        if (group == null) return;
        if (group.isBlank()) throw CommandException.usage("--group is empty");
        if (!partitions.isEmpty())
            throw CommandException.usage("--group and --partition cannot be mixed: the group assigns");
        if (until != null) throw CommandException.usage("--group and --until cannot be mixed");
        if (begin instanceof TopicPosition.At || begin instanceof TopicPosition.Last) {
            throw CommandException.usage(
                    "with --group, --from takes only earliest, latest or a time: it continues from committed offsets",
                    "move the offsets with: millrace group reset-offsets " + shellWord(group) + " --topic "
                            + shellWord(topic) + " --to PLACE --execute");
        }
    }

    /// What the other options say is a setting of a share group, or makes no sense for one.
    private void validateShared(String name) throws CommandException {
        if (name.isBlank()) throw CommandException.usage("--share-group is empty");
        if (group != null) throw CommandException.usage("--share-group and --group cannot be mixed");
        if (!partitions.isEmpty() || until != null)
            throw CommandException.usage("--share-group cannot be mixed with --partition or --until");
        if (isolation != null)
            throw CommandException.usage(
                    "the isolation level of a share group is a setting",
                    "change it with: millrace config set share.isolation.level=read_committed --group "
                            + shellWord(name));
        if (from != null)
            throw CommandException.usage(
                    "where a share group begins is a setting",
                    "before its first member joins, type: millrace config set share.auto.offset.reset=earliest --group "
                            + shellWord(name) + "; later: millrace group reset-offsets " + shellWord(name)
                            + " --to PLACE --execute");
    }

    /// The value of `auto.offset.reset`: where a group without committed offsets starts.
    private static String autoOffsetReset(TopicPosition begin, long nowMs) {
        return switch (begin) {
            case TopicPosition.Earliest() -> "earliest";
            case TopicPosition.Latest() -> "latest";
            case TopicPosition.Since(long timestampMs) ->
                "by_duration:" + Duration.ofMillis(Math.max(0, nowMs - timestampMs));
            case TopicPosition.At _, TopicPosition.Last _ ->
                throw new IllegalStateException("rejected by the option checks: " + begin);
        };
    }

    /// Null if records are printed as they are. Programs rely on the shape of JSON lines, so unions stay unnamed
    /// there.
    private @Nullable RecordDecoding createDecoder(Format chosen) throws Exception {
        var decodings = new EnumMap<RecordPart, Decoding>(RecordPart.class);
        if (decode)
            for (var part : RecordPart.values())
                decodings.put(part, chosen instanceof Format.JsonLines ? Decoding.SCHEMA : Decoding.LOSSLESS);
        if (keyAs != null) decodings.put(RecordPart.KEY, decoding("--key-as", keyAs));
        if (valueAs != null) decodings.put(RecordPart.VALUE, decoding("--value-as", valueAs));
        if (decodings.isEmpty()) return null;
        boolean needsRegistry = decodings.values().stream().anyMatch(Decoding::needsRegistry);
        return new RecordDecoding(decodings, needsRegistry ? connectToRegistry() : null, this::note);
    }

    private static Decoding decoding(String option, String name) throws CommandException {
        return Decoding.named(name).orElseThrow(() -> CommandException.usage(option + " takes " + Decoding.NAMES));
    }

    private TopicSchemas connectToRegistry() throws Exception {
        try (var admin = connectionOptions.admin(context())) {
            var view = ViewDefinition.find(ClusterAdmin.kafka(admin), topic);
            return new TopicSchemas(
                    registry.connect(context(), admin), view == null ? topic : view.source(), this::note);
        }
    }

    private RecordPrinter createPrinter() throws CommandException {
        var chosen = json ? new Format.JsonLines() : Format.parse(format);
        if (!(chosen instanceof Format.Plain) && (keys || headers || timestamps)) {
            throw CommandException.usage("--keys, --headers and --timestamps are for text, hex and base64");
        }
        return new RecordPrinter(chosen, timestamps, headers, keys, Template.unescape(delimiter), out());
    }

    @Override
    public CommandException explain(Exception thrown) {
        return ErrorExplanation.ofCluster(
                thrown, new MissingRights(Operation.READ, topic), connectionOptions, context());
    }
}
