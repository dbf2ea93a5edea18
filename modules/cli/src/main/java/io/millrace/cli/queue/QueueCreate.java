package io.millrace.cli.queue;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.MissingRights;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.NewQueue;
import io.millrace.client.queue.QueueCreation;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.queue.QueueSettings;
import io.millrace.model.access.Operation;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace queue create NAME`: creates a topic, a share group and a dead-letter topic that work as a queue.
@Command(
        name = "create",
        description = "Create a queue: a topic, a share group and a dead-letter topic.",
        footer = {
            "",
            "Records are kept until a worker has finished them. Repeating the command only adds what is missing.",
            "Examples: millrace queue create jobs --retries 5 --backoff 1s --order key --ttl 1d",
            "          millrace queue create audit --topic jobs",
            "JSON: as of queue describe, and \"created\""
        })
final class QueueCreate extends QueueCommand {

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final QueueOptions options = new QueueOptions();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Default: the cluster's num.partitions.")
    private @Nullable Integer partitions;

    @Option(
            names = {"-r", "--replicas"},
            paramLabel = "N",
            description = "Default: the cluster's default.replication.factor.")
    private @Nullable Integer replicas;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Read this existing topic or view, from its first record, instead of a new topic.")
    private @Nullable String topic;

    private QueueSettings settings = QueueSettings.NONE;

    @Override
    public void validate() throws CommandException {
        if (partitions != null && partitions < 1) throw CommandException.usage("--partitions must be at least 1");
        if (replicas != null && (replicas < 1 || replicas > Short.MAX_VALUE))
            throw CommandException.usage("--replicas must be between 1 and the number of nodes");
        settings = options.settings();
    }

    @Override
    int execute(RequestSender kafka) throws Exception {
        var wanted = new NewQueue(name, topic, partitions, replicas, settings);
        var plan = QueueCreation.plan(kafka, wanted);
        if (dryRun.isSet()) {
            dryRun.run(this, plan);
            return ExitCode.OK;
        }
        confirmation.requireConsent(this, LossConfirmation.ACCEPT_LOSS, plan, noteCosts(plan));
        var result = QueueCreation.create(kafka, wanted);
        var queue = new QueueQueries(kafka).describe(name);
        if (json) {
            var tree = documents().description(queue);
            tree.put("created", result.isNew());
            var warnings = new LinkedHashSet<>(result.warnings());
            warnings.addAll(queue.warnings());
            if (!warnings.isEmpty()) tree.put("warnings", List.copyOf(warnings));
            print(tree);
        } else {
            var existing = result.isChanged() ? "exists, completed: queue " : "exists, not changed: queue ";
            out().println((result.isNew() ? "created queue " : existing) + name);
            QueueText.settings(queue).forEach(out()::println);
            printUsage(wanted.topicName());
        }
        if (queue.isKnownToBePaused()) noteWithCommand("the queue is paused: " + QueueText.resumption(name));
        result.warnings().forEach(this::noteWithCommand);
        return ExitCode.OK;
    }

    private void printUsage(String source) {
        out().println("");
        if (topic == null) printCommand("send:     millrace produce %s 'a job'".formatted(shellWord(source)));
        printCommand("look:     millrace consume %s --max 10".formatted(shellWord(source)));
        printCommand("work:     millrace consume %s --share-group %s --follow --exec 'cat; echo'"
                .formatted(shellWord(source), shellWord(name)));
        var body = source.equals(name) ? "{}" : "{\"topics\": [\"%s\"]}".formatted(source);
        out().println("          or over HTTP: POST /api/v1/share-groups/%s/receive with %s".formatted(name, body));
    }

    private void printCommand(String line) {
        out().println(context().replaceProgramName(line));
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.READ, topic == null ? name : topic);
    }
}
