package io.millrace.cli.queue;

import picocli.CommandLine.Command;

/// The command group `millrace queue`.
@Command(
        name = "queue",
        description = "Create, inspect, change, pause and delete queues.",
        subcommands = {
            QueueCreate.class,
            QueueList.class,
            QueueDescribe.class,
            QueueAlter.class,
            QueuePauseCommand.Pause.class,
            QueuePauseCommand.Resume.class,
            QueueRedrive.class,
            QueuePurge.class,
            QueueDelete.class
        })
public final class QueueCommands {}
