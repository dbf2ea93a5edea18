package io.millrace.cli.user;

import picocli.CommandLine.Command;

/// The command group `millrace user`.
@Command(
        name = "user",
        description = "Manage the users that log in with a password.",
        subcommands = {UserCreate.class, UserList.class, UserPassword.class, UserDelete.class})
public final class UserCommands {}
