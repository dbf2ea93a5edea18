package io.millrace.cli.view;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import io.millrace.model.filter.HeaderFilter;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic view create NAME --from TOPIC --where FILTER`: creates a view.
@Command(
        name = "create",
        description = "Create a view: a topic with the records of another topic whose headers match a filter.",
        footer = {
            "",
            "FILTER compares headers with texts in single quotes, and with numbers:",
            "  =  !=  <  <=  >  >=  IN ('EU', 'US')  NOT IN (...)  STARTS WITH 'eu-'  MATCHES 'eu.*.#'  EXISTS header",
            "and combines that with AND, OR, NOT and parentheses. Records without a header match no comparison.",
            "Example: millrace topic view create orders.eu --from orders --where \"region = 'EU' AND priority > 3\"",
            "JSON: {\"name\",\"from\",\"where\",\"created\"}"
        })
final class ViewCreate extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the view.")
    private String name = "";

    @Option(names = "--from", paramLabel = "TOPIC", required = true, description = "The topic that has the records.")
    private String source = "";

    @Option(names = "--where", paramLabel = "FILTER", required = true, description = "Which records the view shows.")
    private String filter = "";

    @Option(names = "--if-not-exists", description = "Succeed without changing anything if the same view exists.")
    private boolean ifNotExists;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        if (HeaderFilter.parse(filter) instanceof HeaderFilter.Result.Invalid(var message))
            throw CommandException.usage("--where, " + message);
    }

    @Override
    public int execute() throws Exception {
        var wanted = new ViewDefinition(source, filter);
        boolean isCreated = true;
        try {
            if (!dryRun.run(this, Plan.of(new CreateTopics(wanted.named(name))))) return ExitCode.OK;
        } catch (ClientException e) {
            if (e.is(Errors.UNKNOWN_TOPIC_OR_PARTITION))
                throw TopicQueries.notFound(source, TopicQueries.topicNames(kafka()));
            if (!e.is(Errors.TOPIC_ALREADY_EXISTS)) throw e;
            boolean isSame = wanted.equals(ViewDefinition.find(kafka(), name));
            if (!ifNotExists || !isSame)
                throw CommandException.failed(
                        name + " exists already" + (ifNotExists ? ", and is not this view" : ""),
                        "see it with: millrace topic describe " + shellWord(name),
                        e);
            isCreated = false;
        }
        if (json) print(Json.object("name", name, "from", source, "where", filter, "created", isCreated));
        else
            out().println("%s %s: the records of %s where %s"
                    .formatted(isCreated ? "created" : "exists, not changed:", name, source, filter));
        return ExitCode.OK;
    }
}
