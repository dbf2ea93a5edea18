package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace schema delete SUBJECT`: deletes a subject, or one version of it.
@Command(
        name = "delete",
        description = "Delete a subject, or one version. Records can still be read with it.",
        footer = {
            "",
            "A second call with --permanent deletes it permanently: then its records cannot be read any more.",
            "That asks for confirmation; scripts use --yes.",
            "JSON: {\"subject\",\"deleted\":[versions]}"
        })
final class SchemaDelete extends AdminCommand {

    @Parameters(paramLabel = "SUBJECT", description = "For example orders-value.")
    private String subject = "";

    @Option(names = "--version", paramLabel = "N", description = "Only this version.")
    private @Nullable Integer version;

    @Option(names = "--permanent", description = "Permanently delete what is already soft-deleted.")
    private boolean permanent;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Override
    public int execute() throws Exception {
        var what = version == null ? subject : "version %d of %s".formatted(version, subject);
        if (permanent)
            confirmation.require(
                    context(), "Delete %s permanently? Its records cannot be read any more.".formatted(what));
        var path = "/subjects/" + RegistryConnection.encode(subject) + (version == null ? "" : "/versions/" + version);
        try (var connection = registry.connect(context(), admin())) {
            var deleted = connection.send("DELETE", path + (permanent ? "?permanent=true" : ""), null);
            if (json)
                print(Json.object("subject", subject, "deleted", deleted instanceof List ? deleted : List.of(deleted)));
            else out().println("deleted " + what);
        } catch (CommandException e) {
            var message = String.valueOf(e.getMessage()).replace("permanent=true", "--permanent");
            throw new CommandException(e.exitCode(), message, e.hint(), e);
        }
        return ExitCode.OK;
    }
}
