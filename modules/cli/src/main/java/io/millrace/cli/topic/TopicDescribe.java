package io.millrace.cli.topic;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.FieldNames;
import io.millrace.client.Subject;
import io.millrace.client.cluster.ReplicaMove;
import io.millrace.client.config.Owners;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionSizes;
import io.millrace.client.topic.TopicKeys;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.json.Json;
import io.millrace.model.Splits;
import io.millrace.model.access.Operation;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.retention.HeldRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace topic describe NAME`: shows a topic's partitions, their replicas, offsets and sizes, and its
/// configuration.
@Command(
        name = "describe",
        description = "Show a topic's partitions with leader, replicas, offsets and size, and its configuration.",
        footer = {
            "",
            "SIZE: bytes on the leader's disk. A dash: the partition has no leader, or its leader does not respond.",
            "While partitions move to other nodes, a second table shows how far each is.",
            "After a growth with --keep-order, a table shows where each old partition was split.",
            "With retention.consumers, a table shows which groups keep how many records from being deleted.",
            "Lists settings that differ from their defaults, and always the topic's durability.",
            "JSON: {\"name\",\"id\",\"internal\",\"owner\",\"sizeBytes\",",
            "  \"partitions\":[{\"partition\",\"leader\",\"replicas\",\"inSync\",\"earliest\",\"latest\",\"sizeBytes\"}],",
            "  \"moves\":[{\"partition\",\"adding\",\"removing\",\"copiedPercent\"}],",
            "  \"splits\":[{\"partition\",\"from\",\"to\",\"state\",\"offset\",\"lateBatches\"}],",
            "  \"keyConflicts\":[{\"summary\",\"fix\"}],\"heldBy\":[{\"group\",\"records\"}],",
            "  \"configs\":[{\"name\",\"value\",\"source\"}]}"
        })
final class TopicDescribe extends AdminCommand {

    /// Shown even at its default: it says whether acknowledged records are on the disk.
    private static final String DURABILITY = "durability";

    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    /// One line of the partition table; null where a value is unknown.
    private record Row(
            int partition,
            @Nullable Integer leader,
            List<Integer> replicas,
            List<Integer> inSync,
            @Nullable Long earliest,
            @Nullable Long latest,
            @Nullable Long sizeBytes) {}

    @Override
    public int execute() throws Exception {
        var partitions = TopicQueries.partitions(TopicQueries.describe(kafka(), name), Set.of());
        var topic = TopicMetadata.require(kafka(), name);
        var earliest = OffsetLookup.findAvailable(kafka(), topic, OffsetLookup.EARLIEST);
        var latest = OffsetLookup.highWatermarks(kafka(), name, earliest.keySet());
        var sizes = PartitionSizes.of(kafka(), List.of(topic));
        var moves = findMoves(partitions);
        var rows = new ArrayList<Row>();
        for (var partition : topic.partitions()) {
            int index = partition.partitionIndex();
            rows.add(new Row(
                    index,
                    partition.leaderId() < 0 ? null : partition.leaderId(),
                    partition.replicaNodes(),
                    partition.isrNodes(),
                    earliest.get(index),
                    latest.get(index),
                    sizes.ofPartition(name, index).orElse(null)));
        }
        rows.sort(Comparator.comparingInt(Row::partition));
        var settings = Setting.ofTopic(kafka(), name).orElse(null);
        if (settings == null)
            throw TopicMetadata.refusal(
                    kafka(), Errors.TOPIC_AUTHORIZATION_FAILED, name, Subject.topic(name), Operation.DESCRIBE_CONFIGS);
        var held = sizes.heldRecords(name);
        var differing = settings.stream()
                .filter(entry ->
                        !entry.source().equals("default") || entry.name().equals(DURABILITY))
                .toList();
        var writers = KeyWriters.of(kafka(), topic, earliest::containsKey);
        if (json) {
            printJson(topic, rows, moves, held, differing, writers);
        } else {
            printText(topic, rows, moves, held, differing);
            for (var conflict : writers.conflicts())
                List.of("", conflict.summary(), "  " + conflict.fix()).forEach(out()::println);
            if (!held.isEmpty() && isUnlimited(settings)) warnOfUnlimitedRetention(held);
        }
        return ExitCode.OK;
    }

    /// Null if the user may not describe the cluster.
    private @Nullable List<ReplicaMove> findMoves(Collection<TopicPartition> partitions) throws Exception {
        try {
            return ReplicaMove.among(kafka(), partitions);
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
            noteWithCommand("moves of partitions are unknown without the permission to describe the cluster");
            return null;
        }
    }

    /// Whether records are deleted only when they are consumed.
    private static boolean isUnlimited(List<Setting> settings) {
        return Setting.valueIn(settings, TopicSettings.RETENTION).startsWith("-")
                && Setting.valueIn(settings, TopicSettings.RETENTION_BYTES).startsWith("-");
    }

    private void warnOfUnlimitedRetention(List<HeldRecords> held) {
        out().flush();
        note("warning: records are kept until %s has consumed them: retention.ms and retention.bytes set no limit"
                .formatted(held.getFirst().group()));
        noteWithCommand("  set one with: millrace config set retention.ms=604800000 --topic " + shellWord(name));
    }

    private void printText(
            MetadataResponseTopic topic,
            List<Row> rows,
            @Nullable List<ReplicaMove> moves,
            List<HeldRecords> held,
            List<Setting> configs)
            throws Exception {
        out().println("topic       " + topic.name() + (topic.isInternal() ? " (internal)" : ""));
        out().println("id          " + topic.topicId());
        Owners.of(kafka(), OwnedObject.topic(name)).ifPresent(owner -> out().println("owner       " + owner));
        out().println("partitions  " + rows.size());
        out().println("replicas    " + TopicMetadata.replicationFactor(topic));
        var source = configs.stream()
                .filter(entry -> entry.name().equals(ViewSettings.SOURCE.name()))
                .findFirst();
        if (source.isPresent()) out().println("view of     " + source.get().value());
        else if (rows.stream().allMatch(row -> row.sizeBytes() == null)) out().println("size        unknown");
        else out().println("size        " + ByteSizeFormat.format(totalBytes(rows)));
        out().println("");
        var table = new Table("PARTITION", "LEADER", "REPLICAS", "IN-SYNC", "EARLIEST", "LATEST", "SIZE");
        for (var row : rows) {
            table.addRow(
                    row.partition(),
                    row.leader(),
                    TopicQueries.formatIds(row.replicas()),
                    TopicQueries.formatIds(row.inSync()),
                    row.earliest(),
                    row.latest(),
                    row.sizeBytes() == null ? null : ByteSizeFormat.format(row.sizeBytes()));
        }
        print(table);
        printSplits(TopicKeys.of(topic).splits());
        if (moves != null && !moves.isEmpty()) {
            out().println("");
            var moving = new Table("PARTITION", "ADDING", "REMOVING", "COPIED");
            for (var move : moves)
                moving.addRow(
                        move.partition().partition(),
                        TopicQueries.formatIds(move.adding()),
                        TopicQueries.formatIds(move.removing()),
                        move.copiedPercent() == null ? null : move.copiedPercent() + "%");
            print(moving);
        }
        if (!held.isEmpty()) {
            out().println("");
            var groups = new Table("GROUP", "KEEPS");
            held.forEach(group -> groups.addRow(group.group(), CountFormat.format(group.count(), "record")));
            print(groups);
        }
        if (configs.isEmpty()) return;
        out().println("");
        var settings = new Table("CONFIG", "VALUE", "SOURCE");
        configs.forEach(entry -> settings.addRow(entry.name(), entry.value(), entry.source()));
        print(settings);
    }

    private void printSplits(Splits splits) {
        if (splits.isEmpty()) return;
        out().println("");
        var table = new Table("GROWTH", "PARTITION", "SPLIT", "AT-OFFSET", "LATE-BATCHES");
        for (var split : splits.all())
            table.addRow(
                    split.from() + " -> " + split.to(),
                    split.parent(),
                    split.state().name().toLowerCase(Locale.ROOT),
                    split.isOpen() ? null : split.offset(),
                    split.lateBatches());
        print(table);
    }

    private void printJson(
            MetadataResponseTopic topic,
            List<Row> rows,
            @Nullable List<ReplicaMove> moves,
            List<HeldRecords> held,
            List<Setting> configs,
            KeyWriters writers)
            throws Exception {
        print(Json.object(
                "name",
                topic.name(),
                "id",
                topic.topicId().toString(),
                "internal",
                topic.isInternal(),
                "owner",
                Owners.of(kafka(), OwnedObject.topic(name)).orElse(null),
                "sizeBytes",
                totalBytes(rows),
                "partitions",
                Json.array(
                        rows,
                        row -> Json.object(
                                "partition", row.partition(),
                                "leader", row.leader(),
                                "replicas", row.replicas(),
                                "inSync", row.inSync(),
                                "earliest", row.earliest(),
                                "latest", row.latest(),
                                "sizeBytes", row.sizeBytes())),
                "moves",
                moves == null
                        ? null
                        : Json.array(
                                moves,
                                move -> Json.object(
                                        "partition", move.partition().partition(),
                                        "adding", move.adding(),
                                        "removing", move.removing(),
                                        "copiedPercent", move.copiedPercent())),
                "splits",
                writers.keys().splitsToJson(FieldNames.CAMEL_CASE),
                "keyConflicts",
                writers.conflictsToJson(),
                "heldBy",
                Json.array(held, group -> Json.object("group", group.group(), "records", group.count())),
                "configs",
                Json.array(
                        configs,
                        entry -> Json.object(
                                "name", entry.name(),
                                "value", entry.value(),
                                "source", entry.source()))));
    }

    private static long totalBytes(List<Row> rows) {
        return rows.stream()
                .mapToLong(row -> row.sizeBytes() == null ? 0 : row.sizeBytes())
                .sum();
    }
}
