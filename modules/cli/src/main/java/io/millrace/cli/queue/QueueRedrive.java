package io.millrace.cli.queue;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.dlq.DlqCommands;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.QueueQueries;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `millrace queue redrive NAME`: runs `dlq redrive` for the dead letters of a queue, by default to the queue alone.
@Command(
        name = "redrive",
        description = "Send the dead letters of a queue back to it.",
        footer = {
            "",
            "Each is sent once, even if the command is repeated. dlq list shows them, and dlq redrive has more options.",
            "Example: millrace queue redrive jobs --reason rejected",
            "JSON: as of dlq redrive"
        })
final class QueueRedrive extends QueueCommand {

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--to",
            paramLabel = "group|topic",
            description = "Who gets them: only this queue, or all readers of its topic. Default: group.")
    private @Nullable String to;

    // picocli needs fields for the options, but they are passed on as they were typed
    @Option(names = "--reason", paramLabel = "TEXT", description = "Only those whose reason contains this text.")
    @Nullable
    String reason;

    @Option(names = "--max", paramLabel = "N", description = "Send N records at most.")
    long max;

    @Option(names = "--dry-run", description = "Only say what would be sent.")
    boolean isDryRun;

    @Override
    int execute(RequestSender kafka) throws Exception {
        var words = new ArrayList<>(List.of("redrive", "--group=" + name));
        if (to == null) words.add("--to=group");
        for (var option : new LinkedHashSet<>(
                Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions())) {
            if (option.inherited()) continue;
            if (option.arity().max() == 0) words.add(option.longestName());
            else option.originalStringValues().forEach(value -> words.add(option.longestName() + "=" + value));
        }
        words.addAll(List.of("--", new QueueQueries(kafka).deadLetterTopic(name)));
        var parsed = new CommandLine(new DlqCommands()).setExpandAtFiles(false).parseArgs(words.toArray(String[]::new));
        CliCommand command = parsed.subcommand().commandSpec().commandLine().getCommand();
        command.setContext(context());
        return command.run();
    }
}
