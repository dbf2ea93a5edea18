package io.millrace.cli.view;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace topic view describe NAME`: shows the definition of a view.
@Command(
        name = "describe",
        description = "Show the source and the filter of a view.",
        footer = {
            "",
            "Its partitions and offsets: millrace topic describe NAME",
            "JSON: {\"name\",\"id\",\"from\",\"where\",\"partitions\"}"
        })
final class ViewDescribe extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the view.")
    private String name = "";

    /// @throws CommandException when there is no view of that name
    static ViewDefinition require(RequestSender kafka, String name) throws Exception {
        TopicQueries.describe(kafka, name);
        var view = ViewDefinition.find(kafka, name);
        if (view != null) return view;
        throw CommandException.notFound(
                name + " is a topic and not a view", "list the views: millrace topic view list");
    }

    @Override
    public int execute() throws Exception {
        var view = require(kafka(), name);
        var topic = TopicQueries.describe(kafka(), name);
        int partitions = topic.partitions().size();
        if (json) {
            print(Json.object(
                    "name", name,
                    "id", topic.topicId().toString(),
                    "from", view.source(),
                    "where", view.filter(),
                    "partitions", partitions));
        } else {
            out().println("view        " + name);
            out().println("id          " + topic.topicId());
            out().println("from        " + view.source());
            out().println("where       " + view.filter());
            out().println("partitions  " + partitions);
        }
        return ExitCode.OK;
    }
}
