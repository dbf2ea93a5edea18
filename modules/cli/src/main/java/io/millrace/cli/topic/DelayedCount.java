package io.millrace.cli.topic;

import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.json.Json;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;

/// `millrace topic delayed count NAME`: how many delayed records wait.
@Command(
        name = "count",
        description = "Show how many delayed records wait, and when the first is due.",
        footer = {"", "Example: millrace topic delayed count reminders", "JSON: {\"name\",\"records\",\"nextDue\"}"})
final class DelayedCount extends DelayedCommand {
    @Override
    void execute(DelayedRecordQueries queries, Uuid topicId) throws Exception {
        var count = queries.count(name, topicId);
        if (json) {
            print(Json.object(
                    "name",
                    name,
                    "records",
                    count.records(),
                    "nextDue",
                    count.nextDue().orElse(null)));
            return;
        }
        var table = new Table("TOPIC", "DELAYED", "NEXT DUE");
        var nextDue = count.nextDue().map(TimestampFormat::formatUtc).orElse("-");
        table.addRow(name, count.records(), nextDue);
        print(table);
    }
}
