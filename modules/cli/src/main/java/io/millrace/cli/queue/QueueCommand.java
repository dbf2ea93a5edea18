package io.millrace.cli.queue;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.QueueDocuments;
import picocli.CommandLine.Parameters;

/// Base class of the commands for one queue.
abstract class QueueCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the queue.")
    String name = "";

    @Override
    public final int execute() throws Exception {
        if (name.isEmpty()) throw CommandException.usage("the name of the queue is empty");
        return execute(kafka());
    }

    static QueueDocuments documents() {
        return new QueueDocuments(FieldNames.CAMEL_CASE, System.currentTimeMillis());
    }

    /// Does the work of the command, and returns one of [ExitCode].
    abstract int execute(RequestSender kafka) throws Exception;
}
