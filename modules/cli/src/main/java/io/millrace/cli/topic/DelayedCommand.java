package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.topic.DelayedRecordQueries;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import picocli.CommandLine.Parameters;

/// Base class of the commands about the delayed records of one topic.
abstract class DelayedCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    String name = "";

    @Override
    public final int execute() throws Exception {
        var topicId = TopicQueries.describe(kafka(), name).topicId();
        try {
            execute(DelayedRecordQueries.of(kafka()), topicId);
        } catch (ClientException e) {
            if (e.isMissingRight()) throw new TopicAuthorizationException(Set.of(name));
            throw e;
        }
        return ExitCode.OK;
    }

    abstract void execute(DelayedRecordQueries queries, Uuid topicId) throws Exception;
}
