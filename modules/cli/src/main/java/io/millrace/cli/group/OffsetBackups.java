package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.StateNames;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ClusterBrokers;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.offset.OffsetMove;
import io.millrace.client.plan.Plan;
import io.millrace.json.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Saves the committed offsets of one group before a command changes them, so that the user can undo the change.
/// Each change has its own file in `~/.local/state/millrace/offsets/<cluster id>`.
final class OffsetBackups {

    /// Changes the committed offsets in the cluster.
    @FunctionalInterface
    interface Change {
        void apply() throws Exception;
    }

    /// Files kept for each group; older ones are deleted.
    private static final int MAX_FILES = 20;

    private static final int MAX_NAME_LENGTH = 180;

    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

    private final CommandContext context;
    private final String clusterId;
    private final String group;

    OffsetBackups(CommandContext context, String clusterId, String group) {
        this.context = context;
        this.clusterId = clusterId;
        this.group = group;
    }

    /// Runs the checked plan that makes `moves`. Returns the file with the previous offsets; null if none changes.
    static @Nullable String saveThenRun(AdminCommand command, GroupOffsets offsets, List<OffsetMove> moves, Plan plan)
            throws Exception {
        var changes = moves.stream().filter(move -> !move.isNoOp()).toList();
        if (changes.isEmpty()) {
            plan.runChecked(command.kafka());
            return null;
        }
        var type = offsets.isShared() ? GroupType.SHARE : GroupType.CLASSIC;
        return of(command.kafka(), command.context(), offsets.group())
                .saveThenApply(type, changes, () -> plan.runChecked(command.kafka()))
                .toString();
    }

    static OffsetBackups of(RequestSender kafka, CommandContext context, String group) throws Exception {
        return new OffsetBackups(context, ClusterBrokers.of(kafka).clusterId(), group);
    }

    /// Below the user's state directory, as the XDG base directory specification defines it.
    private Path directory() throws CommandException {
        var state = context.environment().getOrDefault("XDG_STATE_HOME", "");
        var home = context.environment().getOrDefault("HOME", "");
        if (state.isEmpty() && home.isEmpty()) throw cannotSave("neither XDG_STATE_HOME nor HOME is set", null);
        var base = state.isEmpty() ? Path.of(home, ".local", "state") : Path.of(state);
        return base.resolve("millrace").resolve("offsets").resolve(clusterId);
    }

    /// The hint that is printed after a change.
    static String undoHint(String group) {
        return "undo this with: millrace group reset-offsets " + shellWord(group) + " --undo --execute";
    }

    /// Saves the previous offsets of `moves`, then applies them with `change`. Returns the file.
    ///
    /// @param type of the group
    Path saveThenApply(GroupType type, List<OffsetMove> moves, Change change) throws Exception {
        var file = save(type, moves, Instant.now());
        try {
            change.apply();
            return file;
        } catch (ClientException refused) {
            // Refused completely: nothing to undo. After any other error the change may have been applied.
            if (refused.is(Errors.NON_EMPTY_GROUP)
                    || refused.is(Errors.GROUP_SUBSCRIBED_TO_TOPIC)
                    || refused.is(Errors.GROUP_ID_NOT_FOUND)) Files.deleteIfExists(file);
            throw refused;
        }
    }

    private Path save(GroupType type, List<OffsetMove> moves, Instant now) throws CommandException {
        var offsets = moves.stream()
                .map(move -> OffsetsFile.toJson(move.partition(), move.from()))
                .toList();
        var directory = directory();
        var file = directory.resolve(filePrefix() + TIME_FORMAT.format(now) + ".json");
        try {
            Files.createDirectories(directory);
            var document = Json.toJson(Json.object("group", group, "type", StateNames.format(type), "offsets", offsets))
                    + "\n";
            Files.writeString(file, document, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            var all = listFiles(directory);
            for (var expired : all.subList(0, Math.max(0, all.size() - MAX_FILES))) Files.deleteIfExists(expired);
        } catch (IOException e) {
            var message = e instanceof AccessDeniedException ? "no permission to write " : "cannot write ";
            throw cannotSave(message + file + ": " + ErrorExplanation.messageOf(e), e);
        }
        return file;
    }

    /// The newest file of this group.
    Path latestFile() throws CommandException {
        var directory = directory();
        try {
            if (Files.isDirectory(directory)) {
                var all = listFiles(directory);
                if (!all.isEmpty()) return all.getLast();
            }
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, directory);
        }
        throw CommandException.notFound(
                "no saved offsets of group %s in %s".formatted(group, directory),
                "--undo works for the user and on the machine that changed the offsets");
    }

    /// The files of this group, oldest first.
    private List<Path> listFiles(Path directory) throws IOException {
        try (var all = Files.list(directory)) {
            return all.filter(file -> file.getFileName().toString().startsWith(filePrefix()))
                    .sorted(Comparator.comparing(file -> file.getFileName().toString()))
                    .toList();
        }
    }

    /// The start of the file names of this group. URL encoding escapes `@`, so no prefix matches another group's
    /// files.
    private String filePrefix() {
        var name = URLEncoder.encode(group, StandardCharsets.UTF_8);
        boolean fits = name.length() <= MAX_NAME_LENGTH;
        return (fits ? name : name.substring(0, MAX_NAME_LENGTH) + Integer.toHexString(group.hashCode())) + "@";
    }

    private static CommandException cannotSave(String reason, @Nullable Exception cause) {
        var message = "nothing was changed, because the previous offsets cannot be saved: " + reason;
        return CommandException.failed(message, "set XDG_STATE_HOME to a writable directory", cause);
    }
}
