package io.millrace.cli.link;

import picocli.CommandLine.Command;

/// The command group `millrace link`.
@Command(
        name = "link",
        description = "Copy topics from another cluster or from RabbitMQ, and cut over.",
        subcommands = {
            LinkCreate.class,
            LinkAlter.class,
            LinkList.class,
            LinkStatusCommand.class,
            LinkPause.class,
            LinkResume.class,
            LinkDelete.class,
            LinkForward.class,
            LinkPromote.class,
            LinkFailover.class,
            LinkReverse.class,
            LinkCheckCommand.class,
            LinkVerify.class,
            LinkUnfence.class
        })
public final class LinkCommands {}
