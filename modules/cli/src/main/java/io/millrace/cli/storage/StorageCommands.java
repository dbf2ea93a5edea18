package io.millrace.cli.storage;

import picocli.CommandLine.Command;

/// The command group `millrace storage`.
@Command(
        name = "storage",
        description = "Show and verify what is in the object store.",
        subcommands = {StorageStatusCommand.class, StorageVerify.class, StorageDiscard.class})
public final class StorageCommands {}
