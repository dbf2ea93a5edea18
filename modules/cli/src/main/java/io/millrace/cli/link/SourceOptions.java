package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.client.link.LinkDraft;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that say where the source of a link is, and how to log in there.
final class SourceOptions {

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "Brokers of the source, with commas; or amqp://HOST/VHOST.")
    private @Nullable String from;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description =
                    "Properties of a Kafka client for TLS and SASL at the source; for RabbitMQ, username and password.")
    private @Nullable Path file;

    void require() throws CommandException {
        if (from == null) throw CommandException.usage("name the source with --from HOST:PORT");
        refuseLogin();
    }

    /// Every user of the machine can read the arguments of a process.
    private void refuseLogin() throws CommandException {
        if (from != null && from.contains("@"))
            throw CommandException.usage(
                    "--from takes no login, because other users of this machine can see it",
                    "write username=NAME and password=PASSWORD into a file, and add: --source-config FILE");
    }

    void addTo(LinkDraft draft) throws CommandException {
        refuseLogin();
        draft.from = from;
        if (file != null) draft.sourceSettings = SourceSettingsFile.read(file);
    }
}
