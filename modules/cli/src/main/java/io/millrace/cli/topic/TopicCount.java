package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.MissingRights;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.read.MessageCounter;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace topic count NAME`: how many records a consumer gets.
@Command(
        name = "count",
        description = "Count the records that a consumer of committed records gets. Reads the whole topic.",
        footer = {"", "JSON: {\"name\",\"records\",\"partitions\":[{\"partition\",\"records\"}]}"})
final class TopicCount extends AdminCommand {

    /// The command gives up after so many steps without progress, which take about a minute.
    private static final int MAX_IDLE_STEPS = 30;

    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.READ, name);
    }

    @Override
    public int execute() throws Exception {
        TopicQueries.describe(kafka(), name); // explains a wrong name
        prepareCodecs();
        var counter = MessageCounter.start(kafka(), TopicMetadata.find(kafka(), name, false), Map.of());
        countAll(counter);
        if (json) printJson(counter);
        else out().println(CountFormat.format(counter.messages(), "record"));
        return ExitCode.OK;
    }

    private void countAll(MessageCounter counter) throws Exception {
        int idleSteps = 0;
        while (!counter.isComplete() && counter.missingPartitions().isEmpty()) {
            idleSteps = counter.step() ? 0 : idleSteps + 1;
            if (idleSteps == MAX_IDLE_STEPS) throw notCounted("a leader sends no records");
        }
        if (!counter.missingPartitions().isEmpty())
            throw notCounted("no leader responds for partition "
                    + counter.missingPartitions().getFirst());
    }

    private CommandException notCounted(String cause) {
        return CommandException.failed(
                "%s, so %s cannot be counted now".formatted(cause, name), "see: millrace cluster describe");
    }

    private void printJson(MessageCounter counter) {
        var partitions = counter.counts().entrySet().stream()
                .map(each -> Json.object(
                        "partition", each.getKey(), "records", each.getValue().messages()))
                .toList();
        print(Json.object("name", name, "records", counter.messages(), "partitions", partitions));
    }
}
