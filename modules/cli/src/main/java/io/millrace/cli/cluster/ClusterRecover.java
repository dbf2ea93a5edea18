package io.millrace.cli.cluster;

import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.LauncherCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster recover`: the launcher script runs it with the classes of a node. This class has its help.
@Command(
        name = "recover",
        description = "Make a new metadata quorum, after a majority of the voters was lost permanently.",
        footer = {
            "",
            "First start every node that has survived, then run this on the machine of one of them. It takes the newest",
            "metadata that any of them has; later changes are lost. The nodes start again by themselves.",
            "Refused while the quorum has a majority. Asks for confirmation; scripts use --yes.",
            "JSON: {\"dryRun\",\"recovery\",\"voter\",\"running\":[],\"missing\":[],\"index\",\"lastChanged\",\"topics\",",
            "  \"offline\":[{\"topic\",\"partition\",\"complete\":[],\"running\":[]}],\"unwritable\",\"next\":[]}"
        })
final class ClusterRecover extends LauncherCommand {

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory of a running node. Default: ./data.")
    String data = "";

    @Option(names = "--dry-run", description = "Show what may be lost. Changes nothing.")
    boolean isDryRun;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    boolean json;

    @Mixin
    final Confirmation confirmation = new Confirmation();

    ClusterRecover() {
        super("cluster recover", "recovers the quorum");
    }
}
