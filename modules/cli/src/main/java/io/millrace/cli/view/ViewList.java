package io.millrace.cli.view;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import picocli.CommandLine.Command;

/// `millrace topic view list`: lists the views of the cluster.
@Command(
        name = "list",
        description = "List the views with their sources and filters.",
        footer = {"", "JSON: {\"views\":[{\"name\",\"from\",\"where\"}]}"})
final class ViewList extends AdminCommand {

    @Override
    public int execute() throws Exception {
        var views = ViewDefinition.all(kafka());
        if (json) {
            print(Json.object(
                    "views",
                    Json.array(
                            views.entrySet(),
                            view -> Json.object(
                                    "name", view.getKey(),
                                    "from", view.getValue().source(),
                                    "where", view.getValue().filter()))));
        } else if (views.isEmpty()) {
            note("no views yet; see: millrace topic view create --help");
        } else {
            var table = new Table("VIEW", "FROM", "WHERE");
            views.forEach((name, view) -> table.addRow(name, view.source(), view.filter()));
            print(table);
        }
        return ExitCode.OK;
    }
}
