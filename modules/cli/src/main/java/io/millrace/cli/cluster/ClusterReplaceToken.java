package io.millrace.cli.cluster;

import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.LauncherCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster replace-token`: the launcher script runs it with the classes of a node. This class has its
/// help.
@Command(
        name = "replace-token",
        description = "Replace the cluster's token, its certificate authority, and all else that follows from it.",
        footer = {
            "",
            "Run this on the machine of a node, give clients the new ca.pem, and run it again with --finish.",
            "Each step lists the nodes that get the token, asks for confirmation, and can be repeated. Scripts use --yes.",
            "JSON: {\"step\",\"dryRun\",\"oldTokenId\",\"newTokenId\",\"nodes\":[{\"id\",\"address\"}],\"notes\":[]}"
        })
final class ClusterReplaceToken extends LauncherCommand {

    @Option(names = "--finish", description = "The second step: stop accepting the old token and its certificates.")
    boolean isFinish;

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory of a running node. Default: ./data.")
    String data = "";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Has the new token, as 64 hexadecimal digits; - is standard input. Default: a random token.")
    String tokenFile = "";

    @Option(names = "--timeout", paramLabel = "TIME", description = "How long to wait for nodes. Default: 5m.")
    String timeout = "";

    @Option(names = "--dry-run", description = "Show the nodes and the consequences. Changes nothing.")
    boolean isDryRun;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    boolean json;

    @Mixin
    final Confirmation confirmation = new Confirmation();

    ClusterReplaceToken() {
        super("cluster replace-token", "replaces the token");
    }
}
