package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace schema list`: prints the latest version of each subject.
@Command(
        name = "list",
        description = "List the subjects with their latest versions.",
        footer = {"", "JSON: [{\"subject\",\"version\",\"id\",\"type\"}]"})
final class SchemaList extends AdminCommand {

    private static final int PAGE = 1_000;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Override
    public int execute() throws Exception {
        var subjects = new ArrayList<Map<?, ?>>();
        try (var connection = registry.connect(context(), admin())) {
            for (int count = PAGE; count == PAGE; ) {
                var path = "/schemas?latestOnly=true&subjectPrefix=%%3A*%%3A&offset=%d&limit=%d"
                        .formatted(subjects.size(), PAGE);
                var page = connection.get(path) instanceof List<?> list ? list : List.of();
                for (var each : page) if (each instanceof Map<?, ?> schema) subjects.add(schema);
                count = page.size();
            }
        }
        if (json) {
            print(subjects.stream()
                    .map(schema -> Json.object(
                            "subject", schema.get("subject"),
                            "version", schema.get("version"),
                            "id", schema.get("id"),
                            "type", schema.get("schemaType")))
                    .toList());
            return ExitCode.OK;
        }
        var table = new Table("SUBJECT", "VERSION", "ID", "TYPE");
        for (var schema : subjects)
            table.addRow(schema.get("subject"), schema.get("version"), schema.get("id"), schema.get("schemaType"));
        print(table);
        return ExitCode.OK;
    }
}
