package io.millrace.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClientSettings;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.MissingRights;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.records.DeliveryHeaderCheck;
import io.millrace.cli.schema.RegistryOptions;
import io.millrace.cli.schema.SchemaEncoder;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import io.millrace.model.record.DueTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic cancel-delayed NAME --key KEY`: the delayed records with a key are not delivered.
@Command(
        name = "cancel-delayed",
        description = "Cancel the delayed records with a key: those that are not due yet are not delivered.",
        footer = {
            "",
            "Clients do the same with a record that has this key and the header deliver-cancel.",
            "Example: millrace topic cancel-delayed reminders --key order-7",
            "JSON: {\"name\",\"key\",\"partitions\",\"matched\"}; matched is null if they cannot be counted."
        })
final class TopicCancelDelayed extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    @Option(names = "--key", required = true, paramLabel = "KEY", description = "Key of the records.")
    private String key = "";

    @Option(
            names = "--hex",
            description = "KEY is in hexadecimal digits: for keys that are no text, such as those with a schema.")
    private boolean isHex;

    @Option(
            names = "--key-schema",
            paramLabel = "SUBJECT",
            description = "KEY is JSON: encode it by the latest schema of this subject.")
    private @Nullable String keySchema;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only in this partition. May be repeated. Default: all.")
    private Set<Integer> partitions = new LinkedHashSet<>();

    /// Sends a request to each partition: not all producers choose the partition of a key alike.
    @Override
    public int execute() throws Exception {
        var chosen = TopicQueries.partitions(TopicQueries.describe(kafka(), name), partitions);
        DeliveryHeaderCheck.requireDelays(kafka(), name);
        var bytes = keySchema == null ? keyBytes() : encodeKey(keySchema);
        var matched = DelayedRecordQueries.of(kafka()).match(name, ByteBuffer.wrap(bytes), partitions);
        var properties = connectionOptions.properties(context());
        ClientSettings.fitToProducer(properties, connectionOptions.timeout());
        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            var results = new ArrayList<Future<RecordMetadata>>();
            for (var partition : chosen) {
                var record = new ProducerRecord<>(name, partition.partition(), bytes, new byte[0]);
                record.headers().add(DueTime.CANCEL, new byte[0]);
                record.headers().add(DueTime.CANCEL_SCOPE, DueTime.OWN_PARTITION.getBytes(UTF_8));
                results.add(producer.send(record));
            }
            for (var result : results) await(result);
        }
        if (json)
            print(Json.object(
                    "name", name, "key", key, "partitions", numbers(chosen), "matched", matched.orElse(null)));
        else
            out().println(matched.map(this::describe)
                    .orElse("cancelled the delayed records of %s with the key %s, which could not be counted"
                            .formatted(name, key)));
        if (matched.orElse(0L) == 0 && !isHex)
            note(
                    keySchema == null
                            ? "this matches only keys in plain text: for a key with a schema, use --key-schema or --hex"
                            : "this matches only keys with the latest version of the schema: for an earlier version, use --hex");
        return ExitCode.OK;
    }

    private String describe(long matched) {
        return matched == 0
                ? "no delayed record of %s has the key %s".formatted(name, key)
                : "cancelled %s of %s with the key %s"
                        .formatted(CountFormat.format(matched, "delayed record"), name, key);
    }

    private byte[] encodeKey(String subject) throws Exception {
        try (var connection = registry.connect(context(), admin())) {
            return SchemaEncoder.load(connection, subject).encode(keyBytes());
        } catch (IllegalArgumentException e) {
            var message = "--key does not match %s: %s".formatted(subject, e.getMessage());
            throw CommandException.usage(message, "KEY is JSON, so a text needs quotes: --key '\"order-7\"'", e);
        }
    }

    private byte[] keyBytes() throws CommandException {
        try {
            return isHex ? HexFormat.of().parseHex(key) : key.getBytes(UTF_8);
        } catch (IllegalArgumentException _) {
            throw CommandException.usage(
                    "--key: '%s' is not pairs of hexadecimal digits, as --hex says".formatted(key));
        }
    }

    private static List<Integer> numbers(Set<TopicPartition> chosen) {
        return chosen.stream().map(partition -> partition.partition()).sorted().toList();
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.WRITE, name);
    }

    @Override
    public void validate() throws CommandException {
        if (key.isEmpty()) throw CommandException.usage("--key is empty");
        if (isHex && keySchema != null) throw CommandException.usage("--hex and --key-schema cannot be mixed");
        keyBytes();
    }
}
