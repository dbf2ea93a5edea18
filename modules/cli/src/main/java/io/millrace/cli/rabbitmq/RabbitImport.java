package io.millrace.cli.rabbitmq;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace rabbitmq import FILE`: creates topics, views and queues from RabbitMQ's definitions.
@Command(
        name = "import",
        description = "Create topics, views and queues from RabbitMQ's definitions, and report what differs.",
        footer = {
            "",
            "Export the file with: rabbitmqctl export_definitions definitions.json",
            "Nothing that exists is changed, so the command can be repeated. It exits with 1 if a line says failed.",
            "JSON: {\"dryRun\",\"lines\":[{\"result\",\"kind\",\"name\",\"detail\"}]}"
        })
final class RabbitImport extends AdminCommand {

    private static final int MAX_FILE_BYTES = 32 << 20;

    @Parameters(paramLabel = "FILE", description = "The definitions, as JSON; - for standard input.")
    private String file = "";

    @Option(names = "--vhost", paramLabel = "NAME", description = "The virtual host, if the file has several.")
    private @Nullable String virtualHost;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Put before every name, to keep virtual hosts apart.")
    private String prefix = "";

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Of new topics. Default: the cluster's num.partitions.")
    private @Nullable Integer partitions;

    @Option(names = "--dry-run", description = "Only report.")
    private boolean isDryRun;

    private ImportPlan plan = new ImportPlan(List.of(), List.of(), List.of());

    @Override
    public void validate() throws CommandException {
        if (partitions != null && partitions < 1) throw CommandException.usage("--partitions must be at least 1");
        if (!prefix.matches("[a-zA-Z0-9._-]{0,100}"))
            throw CommandException.usage("--prefix has up to 100 letters, digits, dots, underscores and dashes");
        try (var input = file.equals("-") ? context().in() : Files.newInputStream(Path.of(file))) {
            byte[] bytes = input.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES)
                throw CommandException.usage("%s has more than %s; export one virtual host at a time"
                        .formatted(file, ByteSizeFormat.format(MAX_FILE_BYTES)));
            plan = ImportPlanner.plan(DefinitionsReader.read(UserText.decode(bytes), virtualHost), prefix);
        } catch (NoSuchFileException _) {
            throw CommandException.notFound(
                    file + " does not exist", "export it with: rabbitmqctl export_definitions " + file);
        } catch (AccessDeniedException _) {
            throw CommandException.usage("no permission to read " + file);
        } catch (IOException | IllegalArgumentException e) {
            throw CommandException.usage("cannot import %s: %s".formatted(file, e.getMessage()), null, e);
        }
    }

    @Override
    public int execute() throws Exception {
        var lines = new ArrayList<ReportLine>();
        new ImportRun(kafka(), partitions, isDryRun, line -> {
                    lines.add(line);
                    if (!json) out().println(line.text());
                    out().flush();
                })
                .run(plan);
        if (json)
            print(Json.object(
                    "dryRun",
                    isDryRun,
                    "lines",
                    lines.stream().map(ReportLine::toJson).toList()));
        else if (lines.isEmpty()) note("the file has nothing to import");
        else if (isDryRun) note("nothing was changed; to import, leave out --dry-run");
        long failures = lines.stream()
                .filter(line -> line.result() == ReportLine.Result.FAILED)
                .count();
        if (failures > 0)
            note("the import is incomplete: see %s marked as failed".formatted(CountFormat.format(failures, "line")));
        return failures == 0 ? ExitCode.OK : ExitCode.FAILED;
    }
}
