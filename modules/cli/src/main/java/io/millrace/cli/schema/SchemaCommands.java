package io.millrace.cli.schema;

import picocli.CommandLine.Command;

/// The command group `millrace schema`.
@Command(
        name = "schema",
        description = "List, show, register, check and delete the schemas of records.",
        subcommands = {
            SchemaList.class,
            SchemaShow.class,
            SchemaRegister.class,
            SchemaCheck.class,
            SchemaCompatibility.class,
            SchemaDelete.class
        })
public final class SchemaCommands {}
