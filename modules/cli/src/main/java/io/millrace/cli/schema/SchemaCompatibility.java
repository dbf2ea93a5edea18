package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace schema compatibility SUBJECT`: shows or changes which new versions are allowed.
@Command(
        name = "compatibility",
        description = "Show or change which new versions a subject allows.",
        footer = {
            "",
            "LEVEL: none, backward, forward, full, or one of these with _transitive.",
            "Example: millrace schema compatibility orders-value --set full",
            "JSON: {\"subject\",\"compatibility\"}"
        })
final class SchemaCompatibility extends AdminCommand {

    @Parameters(
            paramLabel = "SUBJECT",
            arity = "0..1",
            description = "Default: all subjects without a level of their own.")
    private @Nullable String subject;

    @Option(names = "--set", paramLabel = "LEVEL", description = "The new level.")
    private @Nullable String level;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Override
    public int execute() throws Exception {
        var path = subject == null ? "/config" : "/config/" + RegistryConnection.encode(subject);
        try (var connection = registry.connect(context(), admin())) {
            if (level != null)
                connection.send("PUT", path, Json.object("compatibility", level.toUpperCase(Locale.ROOT)));
            var config = connection.get(path + "?defaultToGlobal=true");
            var current = config instanceof Map<?, ?> fields ? fields.get("compatibilityLevel") : null;
            if (json) print(Json.object("subject", subject, "compatibility", current));
            else out().println(String.valueOf(current).toLowerCase(Locale.ROOT));
        }
        return ExitCode.OK;
    }
}
