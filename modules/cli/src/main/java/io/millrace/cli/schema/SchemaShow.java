package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace schema show SUBJECT`: prints a schema.
@Command(
        name = "show",
        description = "Print a schema, by its subject or its id.",
        footer = {
            "",
            "Examples: millrace schema show orders-value --version 2",
            "          millrace schema show --id 17",
            "JSON: {\"subject\",\"version\",\"id\",\"schemaType\",\"schema\",\"references\"}, as the REST API"
        })
final class SchemaShow extends AdminCommand {

    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "For example orders-value.")
    private @Nullable String subject;

    @Option(names = "--version", paramLabel = "N", description = "Default: the latest.")
    private @Nullable Integer version;

    @Option(names = "--id", paramLabel = "N", description = "The id that records have.")
    private @Nullable Integer id;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Override
    public void validate() throws CommandException {
        if ((subject == null) == (id == null)) throw CommandException.usage("name a subject, or an --id");
        if (id != null && version != null) throw CommandException.usage("--id and --version cannot be mixed");
    }

    @Override
    public int execute() throws Exception {
        var path = subject == null
                ? "/schemas/ids/" + id
                : "/subjects/%s/versions/%s"
                        .formatted(RegistryConnection.encode(subject), version == null ? "latest" : version);
        try (var connection = registry.connect(context(), admin())) {
            var found = connection.get(path);
            if (json) print(found);
            else if (found instanceof Map<?, ?> schema) printDocument(String.valueOf(schema.get("schema")));
        }
        return ExitCode.OK;
    }
}
