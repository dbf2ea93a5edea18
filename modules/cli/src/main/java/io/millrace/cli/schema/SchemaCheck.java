package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace schema check SUBJECT FILE`: tells whether a schema could be registered.
@Command(
        name = "check",
        description = "Tell whether a schema is compatible with a subject, without registering it.",
        footer = {"", "Exit code 1 if it is not.", "JSON: {\"is_compatible\",\"messages\":[]}"})
final class SchemaCheck extends AdminCommand {

    @Mixin
    private final NewSchema schema = new NewSchema();

    @Override
    public int execute() throws Exception {
        var response = schema.post("/compatibility/subjects/%s/versions?verbose=true", context(), admin());
        var result = response instanceof Map<?, ?> map ? map : Map.of();
        boolean isCompatible = Boolean.TRUE.equals(result.get("is_compatible"));
        if (json) {
            print(result);
        } else {
            out().println(isCompatible ? "compatible" : "not compatible");
            if (result.get("messages") instanceof List<?> reasons)
                for (var reason : reasons) out().println("  " + reason);
        }
        return isCompatible ? ExitCode.OK : ExitCode.FAILED;
    }
}
