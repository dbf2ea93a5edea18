package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.cli.command.ExitCode;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Provokes messages that advise a command, and runs that command.
public final class AdviceSteps {

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public AdviceSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// Commands that show what there is.
    public void advisedQueriesWork() {
        var topic = operator.topic("advice", 1);
        var nothing = "nothing-" + Uuid.randomUuid();
        for (var mistake : List.of(
                "topic describe " + nothing,
                "topic create " + topic,
                "topic create " + nothing + " --replicas 99",
                "topic view describe " + topic,
                "topic recover-partition " + topic + " 7",
                "group describe " + nothing,
                "txn describe " + nothing,
                "txn abort " + topic + " --yes",
                "dlq list " + nothing,
                "quota remove --user " + nothing,
                "user delete " + nothing + " --yes")) follow(mistake);
        operator.delete(topic);
    }

    /// Commands after which the refused command works.
    public void advisedChangesHelp() {
        var topic = "advice-" + Uuid.randomUuid();
        var compacted = operator.topic("advice-compacted", 1, "--config", "cleanup.policy=compact");
        run("produce " + compacted + " v --key k").exits(ExitCode.OK);
        for (var refused : List.of("produce " + topic + " v", "produce " + topic + " v --delay 1s")) {
            follow(refused);
            run(refused).exits(ExitCode.OK);
        }
        // this advice lets retention take the record, so it must not consent for the user
        var deletion = "topic delete-records " + compacted + " --before latest --yes";
        var advice = run(deletion).exits(ExitCode.FAILED).err();
        operator.run(Advice.lastIn(advice)).exits(ExitCode.USAGE);
        operator.run(Advice.lastIn(advice, "--allow-loss")).exits(ExitCode.OK);
        run(deletion).exits(ExitCode.OK);
        operator.delete(topic);
        operator.delete(compacted);
    }

    private void follow(String refused) {
        var refusal = run(refused);
        assertNotEquals(ExitCode.OK, refusal.exitCode(), refused);
        operator.run(Advice.lastIn(refusal.err())).exits(ExitCode.OK);
    }

    private CliRun run(String line) {
        return operator.run(line.split(" ", -1));
    }
}
