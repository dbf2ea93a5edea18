package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace schema register SUBJECT FILE`: registers a schema.
@Command(
        name = "register",
        description = "Register a schema as the next version of a subject, unless a version has it already.",
        footer = {
            "",
            "Records of the topic orders have the subjects orders-key and orders-value.",
            "Example: millrace schema register orders-value order.avsc",
            "JSON: {\"subject\",\"version\",\"id\",\"schemaType\",\"schema\"}, as the REST API"
        })
final class SchemaRegister extends AdminCommand {

    @Mixin
    private final NewSchema schema = new NewSchema();

    @Override
    public int execute() throws Exception {
        var registered = schema.post("/subjects/%s/versions", context(), admin());
        if (json) print(registered);
        else if (registered instanceof Map<?, ?> version)
            out().println("%s: version %s, id %s"
                    .formatted(schema.subject(), version.get("version"), version.get("id")));
        return ExitCode.OK;
    }
}
