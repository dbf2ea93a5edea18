package io.millrace.cli.topic;

import io.millrace.cli.view.ViewCommands;
import picocli.CommandLine.Command;

/// The command group `millrace topic`.
@Command(
        name = "topic",
        description = "Create, list, describe, change and delete topics.",
        subcommands = {
            TopicCreate.class,
            TopicList.class,
            TopicDescribe.class,
            TopicCount.class,
            TopicAlter.class,
            TopicElectLeaders.class,
            TopicRecoverPartition.class,
            TopicDeleteRecords.class,
            TopicCancelDelayed.class,
            DelayedCommands.class,
            TopicDelete.class,
            TopicRestoreCommand.class,
            ViewCommands.class
        })
public final class TopicCommands {}
