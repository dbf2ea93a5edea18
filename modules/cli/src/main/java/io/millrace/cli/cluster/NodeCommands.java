package io.millrace.cli.cluster;

import picocli.CommandLine.Command;

/// The command group `millrace node`.
@Command(
        name = "node",
        description = "List, cordon, drain, replace and remove nodes of the cluster.",
        subcommands = {
            NodeList.class,
            NodeCordon.class,
            NodeUncordon.class,
            NodeDrain.class,
            NodeReplace.class,
            NodeRemove.class,
            NodeLocate.class,
            NodePreStop.class
        })
public final class NodeCommands {}
