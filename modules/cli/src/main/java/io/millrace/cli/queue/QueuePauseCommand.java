package io.millrace.cli.queue;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.QueuePause;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace queue pause NAME` and `millrace queue resume NAME`.
abstract class QueuePauseCommand extends QueueCommand {

    @Command(
            name = "pause",
            description = "Hand out no more jobs of a queue, until it is resumed.",
            footer = {
                "",
                "Producers go on, and workers stay connected and can finish the jobs that they have.",
                "JSON: {\"name\",\"paused\"}"
            })
    static final class Pause extends QueuePauseCommand {
        Pause() {
            super(true);
        }
    }

    @Command(
            name = "resume",
            description = "Hand out the jobs of a paused queue again.",
            footer = {"", "JSON: {\"name\",\"paused\"}"})
    static final class Resume extends QueuePauseCommand {
        Resume() {
            super(false);
        }
    }

    @Mixin
    private final DryRun dryRun = new DryRun();

    private final boolean isPaused;

    private QueuePauseCommand(boolean isPaused) {
        this.isPaused = isPaused;
    }

    @Override
    final int execute(RequestSender kafka) throws Exception {
        if (!dryRun.run(this, QueuePause.plan(kafka, name, isPaused))) return ExitCode.OK;
        if (json) print(documents().pause(name, isPaused));
        else out().println((isPaused ? "paused queue " : "resumed queue ") + name);
        if (isPaused && !json) noteWithCommand("to go on, type: millrace queue resume " + shellWord(name));
        return ExitCode.OK;
    }
}
