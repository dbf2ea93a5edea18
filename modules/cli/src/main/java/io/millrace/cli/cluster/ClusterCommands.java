package io.millrace.cli.cluster;

import picocli.CommandLine.Command;

/// The command group `millrace cluster`.
@Command(
        name = "cluster",
        description = "Show the cluster, add nodes to it, balance and upgrade it.",
        subcommands = {
            ClusterDescribe.class,
            ClusterQuorum.class,
            ClusterWait.class,
            ClusterBalance.class,
            ClusterInvite.class,
            ClusterUpgrade.class
        })
public final class ClusterCommands {}
