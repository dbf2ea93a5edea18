package io.millrace.cli.cluster;

import io.millrace.cli.command.Confirmation;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of commands that remove a node from the cluster.
final class RemovalOptions {

    @Mixin
    final Confirmation confirmation = new Confirmation();

    @Option(names = "--dry-run", description = "Show what would move, and what prevents it. Changes nothing.")
    boolean isDryRun;
}
