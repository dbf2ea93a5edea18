package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.PlaceOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.offset.OffsetMove;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace group reset-offsets GROUP`: changes the committed offsets of a group without members.
@Command(
        name = "reset-offsets",
        description =
                "Change the committed offsets of a group without members. Only shows the changes unless --execute is given.",
        footer = {
            "",
            "Examples: millrace group reset-offsets billing --topic orders --to earliest --execute",
            "          millrace group reset-offsets billing --to -1h",
            "          millrace group reset-offsets billing --to committed-100 --execute",
            "          millrace group reset-offsets billing --undo --execute",
            "An offset outside a partition's range becomes its earliest or its end offset.",
            "The previous offsets are saved in a local file, from which --undo restores them. --undo can be undone.",
            "JSON: {\"group\",\"executed\",\"kept\",\"readAs\",\"offsets\":[{\"topic\",\"partition\",\"from\",\"to\"}]}"
        })
final class GroupResetOffsets extends SingleGroupCommand {

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "May be repeated. Default: all with committed offsets.")
    private Set<String> topics = new LinkedHashSet<>();

    @Mixin
    private final PartitionOption selection = new PartitionOption();

    @Option(
            names = "--to",
            paramLabel = "PLACE",
            description = "earliest, latest, an offset, end-N or -N (the last N), committed-N, committed+N, -1h, "
                    + "or a time such as 2026-11-21T08:00:00Z.")
    private @Nullable String to;

    @Option(names = "--shift", paramLabel = "N", description = "Move by N offsets; backwards if negative.")
    private @Nullable Long shift;

    @Option(
            names = "--from-file",
            paramLabel = "FILE",
            description = "Offsets from a file: the output of group describe --json, or an export of Kafka's tool.")
    private @Nullable Path file;

    @Option(
            names = "--undo",
            description = "Restore the offsets from before the last change that was made by this user.")
    private boolean undo;

    @Option(names = "--execute", description = "Apply the changes.")
    private boolean execute;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Option(
            names = {"-y", "--yes"},
            description = "Has no effect: --execute is the confirmation.")
    boolean yes;

    @Override
    public void validate() throws CommandException {
        int targets = (to == null ? 0 : 1) + (shift == null ? 0 : 1) + (file == null ? 0 : 1) + (undo ? 1 : 0);
        if (targets != 1) {
            throw CommandException.usage("use one of --to PLACE, --shift N, --from-file FILE, --undo");
        }
        if (!selection.partitions().isEmpty() && topics.size() != 1) {
            throw CommandException.usage("--partition needs exactly one --topic");
        }
        if (to != null) PlaceOption.resetTarget(to, System.currentTimeMillis());
    }

    @Override
    void executeOnGroup() throws Exception {
        var existingType = typeWithoutMembers();
        var backups = OffsetBackups.of(kafka(), context(), group);
        var saved = savedOffsets(backups);
        var target = resetTarget(saved);
        // A group that does not exist yet becomes a share group if the saved offsets are from a share group.
        var type = existingType.orElse(saved == null ? GroupType.CLASSIC : saved.type());
        var offsets = GroupOffsets.read(kafka(), group, type == GroupType.SHARE);
        var moves =
                offsets.movesTo(target, selectPartitions(target, offsets.committed()), new PartitionOffsets(kafka()));
        if (moves.isEmpty()) {
            throw CommandException.failed(
                    "group " + group + " has no committed offsets to shift in the selected partitions",
                    shift == null ? "name a position, such as: --to earliest" : "use --to instead of --shift");
        }
        var plan = offsets.plan(moves);
        if (!execute && !dryRun.isSet()) noteCosts(plan);
        else if (!dryRun.check(this, plan)) return;
        var backup = execute ? OffsetBackups.saveThenRun(this, offsets, moves, plan) : null;
        printMoves(moves, target.meaning(IsolationLevel.READ_UNCOMMITTED), backup, plan);
    }

    /// The type of the group; empty if it does not exist. Fails if it has members: they keep their positions, and
    /// would overwrite the new offsets with their next commit.
    private Optional<GroupType> typeWithoutMembers() throws Exception {
        try {
            var description = GroupDescription.of(kafka(), group);
            if (!description.state().equals("Empty")) {
                var memberCount = CountFormat.format(description.members().size(), "member");
                throw CommandException.failed(
                        "group %s is %s with %s".formatted(group, formatState(description.state()), memberCount),
                        "stop its members first; see: millrace group describe " + shellWord(group));
            }
            return Optional.of(GroupType.parse(description.type()));
        } catch (ClientException failure) {
            // Offsets may be set for a group that does not exist yet, if the partitions are known.
            boolean hasPartitions = !topics.isEmpty() || file != null || undo;
            if (!failure.is(Errors.GROUP_ID_NOT_FOUND) || !hasPartitions) throw failure;
            return Optional.empty();
        }
    }

    /// The offsets to restore; null for other targets.
    private @Nullable OffsetsFile savedOffsets(OffsetBackups backups) throws CommandException {
        if (file == null && !undo) return null;
        var from = file == null ? backups.latestFile() : file;
        if (undo) note("restoring offsets from " + from);
        return OffsetsFile.read(from, group);
    }

    private ResetTarget resetTarget(@Nullable OffsetsFile saved) throws CommandException {
        if (saved != null) return new ResetTarget.Restore(saved.offsets());
        if (to != null) return PlaceOption.resetTarget(to, System.currentTimeMillis());
        return new ResetTarget.Shift(Objects.requireNonNull(shift));
    }

    /// The partitions of the topics in the options; without any, all partitions with committed offsets.
    private Set<TopicPartition> selectPartitions(ResetTarget target, Map<TopicPartition, OffsetAndMetadata> committed)
            throws Exception {
        var known = target instanceof ResetTarget.Restore(var saved) ? saved.keySet() : committed.keySet();
        var chosen = new TreeSet<>(PartitionOffsets.ORDER);
        if (topics.isEmpty()) {
            // Skips partitions that were deleted or have no leader: their offset range is unknown.
            for (var topic : PartitionOffsets.byTopic(known).entrySet())
                for (var led : PartitionLeaders.group(kafka(), topic.getKey(), topic.getValue())
                        .values()) for (int index : led) chosen.add(new TopicPartition(topic.getKey(), index));
        }
        for (var topic : topics)
            chosen.addAll(TopicQueries.partitions(TopicQueries.describe(kafka(), topic), selection.partitions()));
        if (target instanceof ResetTarget.Restore) chosen.retainAll(known);
        if (chosen.isEmpty()) {
            throw new CommandException(
                    ExitCode.NOT_FOUND, "group " + group + " has no committed offsets", "name a topic: --topic NAME");
        }
        return chosen;
    }

    /// @param backup the file with the previous offsets; null if no offset was changed
    private void printMoves(List<OffsetMove> moves, String meaning, @Nullable String backup, Plan plan) {
        if (json) {
            var offsets = moves.stream()
                    .map(move -> Json.object(
                            "topic", move.partition().topic(),
                            "partition", move.partition().partition(),
                            "from", move.fromOffset(),
                            "to", move.toOffset()))
                    .toList();

            print(Json.object(
                    "group", group, "executed", execute, "kept", backup, "readAs", meaning, "offsets", offsets));
            return;
        }
        var table = new Table("TOPIC", "PARTITION", "FROM", "TO");
        for (var move : moves) {
            table.addRow(move.partition().topic(), move.partition().partition(), move.fromOffset(), move.toOffset());
        }
        print(table);
        out().flush();
        if (to != null) note("--to %s is %s".formatted(to, meaning));
        if (!execute) note("nothing was changed; add --execute to apply this");
        else if (plan.steps().isEmpty()) note("nothing was changed: the group already has these offsets");
        else if (backup == null) note("the group already has these offsets; the reset accepts its loss of records");
        else {
            note("changed the offsets of " + group);
            noteWithCommand("  " + OffsetBackups.undoHint(group));
        }
    }
}
