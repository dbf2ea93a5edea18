package io.millrace.cli.storage;

import picocli.CommandLine.Command;

/// The command group `millrace storage`.
@Command(
        name = "storage",
        description = "Show, verify and flush what is in the object store.",
        subcommands = {
            StorageStatusCommand.class,
            StorageFlush.class,
            StorageBackups.class,
            StorageVerify.class,
            StorageDiscard.class
        })
public final class StorageCommands {}
