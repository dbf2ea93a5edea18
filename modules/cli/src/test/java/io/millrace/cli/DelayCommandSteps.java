package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;

/// Tests the commands for delayed records against a node.
public final class DelayCommandSteps {

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a node that is up
    public DelayCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// @param topic with `delivery.delay=on`
    public void run(String topic) {
        operator.run("produce", topic, "later", "--key", "order-7", "--delay", "1h")
                .exits(ExitCode.OK);
        operator.run("produce", topic, "later", "--delay", "soon").exits(ExitCode.USAGE);
        operator.run("produce", topic, "later", "--delay", "1h", "--at", "1").exits(ExitCode.USAGE);
        assertTrue(operator.run("topic", "cancel-delayed", topic, "--key", "order-7")
                .exits(ExitCode.OK)
                .out()
                .contains("will not be delivered"));
        var plain = operator.topic("plain", 1);
        assertEquals(
                "",
                operator.run("produce", plain, "later", "--at", "2999-01-31T18:00:00Z")
                        .exits(ExitCode.USAGE)
                        .out());
        operator.run("produce", plain, "later", "--delay", "1h").exits(ExitCode.FAILED);
        operator.delete(plain);
    }
}
