package io.millrace.cli.acl;

import picocli.CommandLine.Command;

/// The command group `millrace acl`.
@Command(
        name = "acl",
        description = "Control what users may do.",
        subcommands = {AclAllow.class, AclDeny.class, AclRemove.class, AclList.class, AclCheck.class, AclEnable.class})
public final class AclCommands {}
