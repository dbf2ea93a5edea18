package io.millrace.cli.cluster;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster invite`: prints the `millrace start` command for another node of the cluster.
@Command(
        name = "invite",
        description = "Print the command that adds a node to this cluster. Reads the data directory of a local node.",
        footer = {
            "",
            "The command contains the cluster's token. Anyone with the token can join, so treat it as a password.",
            "JSON: {\"join\",\"token\",\"command\"}"
        })
final class ClusterInvite extends CliCommand {

    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\.[0-9.]+|\\[::1]):\\d+");

    /// A node on another machine listens on all its addresses, and advertises the one from which it reaches the
    /// cluster.
    private static final String OTHER_MACHINE_OPTIONS = "--listen 0.0.0.0:9092";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of a node of the cluster. Default: ./data.")
    private Path data = Path.of("data");

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Override
    public int run() throws CommandException {
        var node = NodeDataDir.read(data);
        var address = node.addresses().get(node.nodeId());
        if (address == null) {
            throw CommandException.failed(
                    "the node in %s has not been started yet, so its address is unknown".formatted(data),
                    "start it: millrace start --data " + shellWord(data.toString()));
        }
        boolean isLoopback = LOOPBACK.matcher(address).matches();
        // every user of a machine can read the arguments of a process
        var join = "MILLRACE_TOKEN=%s millrace start --join %s ".formatted(node.token(), address);
        // clients use all nodes of a cluster in the same way
        var access = NodeDataDir.newNodeOptions(data).orElse(isLoopback ? "" : "--insecure");
        if (access.startsWith("--config")) {
            print(join + access, address, node.token());
            noteWithCommand(
                    ("the listeners of node %d need a settings file: write a file with the same settings, and the "
                                    + "addresses, certificate and data directory of the new node")
                            .formatted(node.nodeId()));
            return ExitCode.OK;
        }
        var sameMachine =
                join + LocalNodeOptions.choose(node.addresses(), isLoopback, LocalNodeOptions::isFree) + " " + access;
        print(isLoopback ? sameMachine : join + OTHER_MACHINE_OPTIONS + " " + access, address, node.token());
        if (isLoopback) warnOfLoopback(node.nodeId(), address);
        else noteWithCommand("run this on another machine; to add a node on this one: " + sameMachine.strip());
        return ExitCode.OK;
    }

    private void print(String startCommand, String address, String token) {
        var command = context().replaceProgramName(startCommand.strip());
        if (json) print(Json.object("join", address, "token", token, "command", command));
        else out().println(command);
    }

    private void warnOfLoopback(int id, String address) {
        note("node %d has the address %s, which only this machine can reach: the command adds a node on this machine"
                .formatted(id, address));
        noteWithCommand(("  to add one on another machine, restart node %d with an address that it can reach:"
                        + " millrace start --data %s --listen HOST:9092")
                .formatted(id, shellWord(data.toString())));
    }
}
