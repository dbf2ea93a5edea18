package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.NodeRequest;
import io.millrace.wire.LastAdministratorField;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import picocli.CommandLine.Option;

/// The option that confirms a change after which nobody can change users and ACLs any more. Without it, the
/// cluster refuses such a change.
public final class LastAdministratorOption {

    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Option(names = "--last-administrator", description = "Do it even if nobody can change users and ACLs afterwards.")
    private boolean isConfirmed;

    public boolean isConfirmed() {
        return isConfirmed;
    }

    /// Sends a request with the confirmation, which the Admin client cannot do.
    public static AbstractResponse send(Admin admin, AbstractRequest request) throws Exception {
        LastAdministratorField.add(request.data());
        var node = AdminCommand.await(admin.describeCluster().nodes()).stream().findFirst();
        if (node.isEmpty()) throw new CommandException(ExitCode.FAILED, "no node is up", "see: millrace node list");
        return NodeRequest.send(admin, node.get(), request, Math.toIntExact(TIMEOUT.toMillis()), MAX_RESPONSE_BYTES);
    }
}
