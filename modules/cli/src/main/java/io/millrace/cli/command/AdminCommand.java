package io.millrace.cli.command;

import io.millrace.client.RequestSender;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Plan;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Base class of commands that administer a cluster: opens the client, and closes it at the end.
public abstract class AdminCommand extends CliCommand {

    @Mixin
    public final ConnectionOptions connectionOptions = new ConnectionOptions();

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    public boolean json;

    private @Nullable Admin openAdmin;

    @Override
    public final int run() throws Exception {
        validate();
        try (var admin = connectionOptions.admin(context())) {
            openAdmin = admin;
            return execute();
        } finally {
            if (openAdmin != null) cutOffWarning(openAdmin).ifPresent(this::note);
        }
    }

    /// Sends the requests of the module `client`, during [#execute].
    public final RequestSender kafka() throws Exception {
        return ClusterAdmin.kafka(admin());
    }

    /// Kafka's Admin client, during [#execute]. It has the settings for other connections; requests go
    /// through [#kafka].
    public final Admin admin() {
        return Objects.requireNonNull(openAdmin);
    }

    /// Counts what a plan costs, and prints that on standard error. A harmless change in a script stays silent.
    public final Costs noteCosts(Plan plan) throws Exception {
        return noteCosts(plan, false);
    }

    final Costs noteCosts(Plan plan, boolean isDryRun) throws Exception {
        var costs = CostSurvey.of(kafka(), plan);
        if (isDryRun || context().canPrompt() || !costs.areHarmless())
            costs.lines().forEach(this::note);
        return costs;
    }

    /// Validates the options before a connection is made.
    public void validate() throws CommandException {}

    /// Does the work of the command, and returns one of [ExitCode].
    public abstract int execute() throws Exception;

    @Override
    public final CommandException explain(Exception thrown) {
        return ErrorExplanation.ofCluster(thrown, missingRights(), connectionOptions, context());
    }

    /// What a user needs that is refused for lack of rights.
    protected MissingRights missingRights() {
        return MissingRights.DESCRIBE;
    }

    /// Waits for a response. Throws the cause of an `ExecutionException` instead of the exception itself.
    public static <T> T await(Future<T> response) throws Exception {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    public final void print(Table table) {
        table.print(out(), context().supportsStyle());
    }

    /// Whether what this Admin client says may be outdated. Connects if necessary.
    public static boolean hasAskedCutOffNode(Admin admin) throws Exception {
        ClusterAdmin.kafka(admin);
        return cutOffWarning(admin).isPresent();
    }

    private static Optional<String> cutOffWarning(Admin admin) {
        return ClusterAdmin.connections(admin).flatMap(NodeConnections::cutOffWarning);
    }
}
