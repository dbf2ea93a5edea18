package io.millrace.cli.config;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.config.ConfigKey;
import io.millrace.config.SettingRegistry;
import io.millrace.config.startup.KafkaConfigImport;
import io.millrace.config.startup.KafkaConfigImport.Outcome;
import io.millrace.config.startup.KafkaConfigImport.Setting;
import io.millrace.config.startup.StartupConfig;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace config import FILE`: takes over the settings of a Kafka broker.
@Command(
        name = "import",
        description = "Turn the server.properties of a Kafka broker into settings for a node.",
        footer = {
            "",
            "Says for each line whether it is taken, changed, left out because it has no meaning here, or refused.",
            "Exit code 1 if a node would not start with the result.",
            "Example: millrace config import /etc/kafka/server.properties --out millrace.properties",
            "JSON: {\"file\",\"settings\":[{\"line\",\"name\",\"result\",\"newName\",\"newValue\",\"reason\"}],",
            "  \"problems\":[\"...\"],\"written\"}"
        })
final class ConfigImport extends CliCommand {

    private static final int MAX_BYTES = 1 << 20;

    private static final String HIDDEN = "(hidden)";

    @Parameters(paramLabel = "FILE", description = "The settings of a Kafka broker.")
    private Path file = Path.of("");

    @Option(
            names = "--out",
            paramLabel = "NEW",
            description = "Write the new settings to this file; it must not exist.")
    private @Nullable Path out;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Override
    public int run() throws Exception {
        if (Files.isDirectory(file)) throw CommandException.usage(file + " is a directory, not a file");
        if (Files.size(file) > MAX_BYTES)
            throw CommandException.usage(file + " is larger than 1 MiB; it does not seem to be a settings file");
        var imported = KafkaConfigImport.read(file.toString(), decode(Files.readAllBytes(file)));
        if (out != null) write(out, imported);
        if (json) printJson(imported);
        else printText(imported);
        return imported.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private String decode(byte[] bytes) throws CommandException {
        try {
            return UserText.decode(bytes);
        } catch (IOException e) {
            throw CommandException.usage(file + " is not text; it does not seem to be a settings file", null, e);
        }
    }

    /// Settings can contain passwords, so only the owner can read them.
    private void write(Path target, KafkaConfigImport imported) throws CommandException, IOException {
        var permissions = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        var text = "# Imported from %s by `millrace config import`.\n".formatted(file) + imported.properties();
        try (var channel = Files.newByteChannel(
                target, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), permissions)) {
            channel.write(StandardCharsets.UTF_8.encode(text));
        } catch (FileAlreadyExistsException _) {
            throw CommandException.usage(target + " exists; name another file");
        }
    }

    private void printText(KafkaConfigImport imported) {
        var table = new Table("LINE", "SETTING", "RESULT", "NOW", "REASON");
        for (var setting : imported.settings())
            table.addRow(
                    setting.line(),
                    setting.name(),
                    setting.outcome(),
                    setting.outcome() == Outcome.CHANGED ? setting.newName() + "=" + shownValue(setting) : null,
                    setting.explanation().isEmpty() ? null : setting.explanation());
        table.print(out(), context().supportsStyle());
        var counts = String.join(
                ", ",
                Stream.of(Outcome.values())
                        .map(outcome -> count(imported, outcome) + " " + outcome)
                        .toList());
        note("%s: %s".formatted(CountFormat.format(imported.settings().size(), "setting"), counts));
        for (var problem : imported.problems()) note("a node would not start: " + problem);
        if (out == null) note("nothing is written without --out FILE");
        else if (!imported.problems().isEmpty()) note("wrote " + out);
        else
            noteWithCommand(
                    "wrote " + out + "; start a node with: millrace start --config " + shellWord(out.toString()));
    }

    private static long count(KafkaConfigImport imported, Outcome outcome) {
        return imported.settings().stream()
                .filter(setting -> setting.outcome() == outcome)
                .count();
    }

    private void printJson(KafkaConfigImport imported) {
        print(Json.object(
                "file", file.toString(),
                "settings",
                        Json.array(
                                imported.settings(),
                                setting -> Json.object(
                                        "line",
                                        setting.line(),
                                        "name",
                                        setting.name(),
                                        "result",
                                        setting.outcome().toString(),
                                        "newName",
                                        setting.isKept() ? setting.newName() : null,
                                        "newValue",
                                        setting.isKept() ? shownValue(setting) : null,
                                        "reason",
                                        setting.explanation().isEmpty() ? null : setting.explanation())),
                "problems", Json.array(imported.problems(), StartupConfig.Problem::toString),
                "written", out == null ? null : out.toString()));
    }

    private static String shownValue(Setting setting) {
        boolean isSecret = SettingRegistry.describedKey(setting.newName()).type() == ConfigKey.Type.PASSWORD;
        return isSecret ? HIDDEN : setting.newValue();
    }
}
