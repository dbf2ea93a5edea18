package io.millrace.cli.cluster;

import picocli.CommandLine.Command;

/// The command group `millrace cluster`.
@Command(
        name = "cluster",
        description = "Show the cluster, add nodes to it, balance, upgrade and recover it.",
        subcommands = {
            ClusterDescribe.class,
            ClusterQuorum.class,
            ClusterWait.class,
            ClusterBalance.class,
            ClusterInvite.class,
            ClusterUpgrade.class,
            ClusterRecover.class,
            ClusterReplaceToken.class
        })
public final class ClusterCommands {}
