package io.millrace.cli.config;

import picocli.CommandLine.Command;

/// The command group `millrace config`.
@Command(
        name = "config",
        description = "Show and change the settings of topics, brokers and groups.",
        subcommands = {ConfigList.class, ConfigGet.class, ConfigSet.class, ConfigUnset.class, ConfigImport.class})
public final class ConfigCommands {}
