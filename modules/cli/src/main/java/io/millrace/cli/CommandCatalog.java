package io.millrace.cli;

import io.millrace.cli.acl.AclCommands;
import io.millrace.cli.activity.ClientCommands;
import io.millrace.cli.activity.Why;
import io.millrace.cli.apply.Apply;
import io.millrace.cli.apply.Export;
import io.millrace.cli.certificate.CertificateCommands;
import io.millrace.cli.cluster.ClusterCommands;
import io.millrace.cli.cluster.DevCluster;
import io.millrace.cli.cluster.NodeCommands;
import io.millrace.cli.config.ConfigCommands;
import io.millrace.cli.dlq.DlqCommands;
import io.millrace.cli.group.GroupCommands;
import io.millrace.cli.link.LinkCommands;
import io.millrace.cli.logs.LogCommands;
import io.millrace.cli.plan.Plan;
import io.millrace.cli.queue.QueueCommands;
import io.millrace.cli.quota.QuotaCommands;
import io.millrace.cli.rabbitmq.RabbitCommands;
import io.millrace.cli.records.Consume;
import io.millrace.cli.records.Produce;
import io.millrace.cli.schema.SchemaCommands;
import io.millrace.cli.status.Status;
import io.millrace.cli.storage.StorageCommands;
import io.millrace.cli.topic.TopicCommands;
import io.millrace.cli.txn.TxnCommands;
import io.millrace.cli.user.UserCommands;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Help;

/// The top-level commands, grouped by the user's task, in the order of the help.
final class CommandCatalog {

    /// A command that is created only if it is needed.
    record Entry(String name, Supplier<Object> factory) {}

    private record Task(String heading, List<Entry> commands) {}

    private static final List<Task> TASKS = List.of(
            task("Run nodes", new Entry("start", Start::new), new Entry("dev", DevCluster::new)),
            task(
                    "Work with records",
                    new Entry("topic", TopicCommands::new),
                    new Entry("produce", Produce::new),
                    new Entry("consume", Consume::new),
                    new Entry("group", GroupCommands::new),
                    new Entry("queue", QueueCommands::new),
                    new Entry("dlq", DlqCommands::new),
                    new Entry("schema", SchemaCommands::new)),
            task(
                    "Find problems",
                    new Entry("status", Status::new),
                    new Entry("why", Why::new),
                    new Entry("client", ClientCommands::new),
                    new Entry("txn", TxnCommands::new),
                    new Entry("log", LogCommands::new)),
            task(
                    "Operate a cluster",
                    new Entry("cluster", ClusterCommands::new),
                    new Entry("node", NodeCommands::new),
                    new Entry("config", ConfigCommands::new),
                    new Entry("storage", StorageCommands::new),
                    new Entry("apply", Apply::new),
                    new Entry("export", Export::new),
                    new Entry("plan", Plan::new)),
            task(
                    "Control access",
                    new Entry("user", UserCommands::new),
                    new Entry("acl", AclCommands::new),
                    new Entry("quota", QuotaCommands::new),
                    new Entry("cert", CertificateCommands::new)),
            task("Copy and migrate", new Entry("link", LinkCommands::new), new Entry("rabbitmq", RabbitCommands::new)),
            task(
                    "Other commands",
                    new Entry("completion", Completion::new),
                    new Entry("version", Version::new),
                    new Entry("prepare", Prepare::new),
                    new Entry("sim", Sim::new)));

    private CommandCatalog() {}

    static List<Entry> all() {
        return TASKS.stream().flatMap(task -> task.commands().stream()).toList();
    }

    static Optional<Entry> find(String name) {
        return all().stream().filter(command -> command.name().equals(name)).findFirst();
    }

    /// The list of commands for `millrace --help`. The descriptions of all tasks begin in one column.
    static String renderByTask(Help root) {
        int width = all().stream()
                .mapToInt(command -> command.name().length())
                .max()
                .orElseThrow();
        var text = new StringBuilder();
        for (var task : TASKS) {
            text.append(root.createHeading("%n" + task.heading() + ":%n"));
            for (var command : task.commands()) {
                var help = root.subcommands().get(command.name());
                if (help == null) continue; // only the called command is registered
                text.append("  ")
                        .append(root.colorScheme().commandText(command.name()))
                        .append(" ".repeat(width - command.name().length() + 2))
                        .append(String.join(
                                " ", help.commandSpec().usageMessage().description()))
                        .append('\n');
            }
        }
        return text.toString();
    }

    private static Task task(String heading, Entry... commands) {
        return new Task(heading, List.of(commands));
    }
}
