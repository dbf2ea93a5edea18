package io.millrace.cli.group;

import picocli.CommandLine.Command;

/// The command group `millrace group`.
@Command(
        name = "group",
        description = "List, describe and delete consumer groups and share groups, and reset their offsets.",
        subcommands = {
            GroupList.class,
            GroupDescribe.class,
            GroupResetOffsets.class,
            GroupDeleteOffsets.class,
            GroupRemoveMembers.class,
            GroupDelete.class
        })
public final class GroupCommands {}
