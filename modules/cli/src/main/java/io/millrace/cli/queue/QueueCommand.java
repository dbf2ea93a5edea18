package io.millrace.cli.queue;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.NodeConnections;
import io.millrace.client.RequestSender;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Parameters;

/// Base class of the commands for one queue.
abstract class QueueCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the queue.")
    String name = "";

    @Override
    public final int execute(Admin admin) throws Exception {
        if (name.isEmpty()) throw CommandException.usage("the name of the queue is empty");
        try (var nodes = NodeConnections.of(admin)) {
            return execute(nodes);
        }
    }

    /// Does the work of the command, and returns one of [ExitCode].
    abstract int execute(RequestSender kafka) throws Exception;
}
