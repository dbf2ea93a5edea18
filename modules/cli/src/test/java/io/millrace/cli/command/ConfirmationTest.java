package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfirmationTest {

    @Test
    void aYesDoesNotHoldForAnotherPlan() throws Exception {
        new Confirmation().require(answeringYes(), "Delete?", "delete a", () -> "delete a");
        assertThrows(
                CommandException.class,
                () -> new Confirmation().require(answeringYes(), "Delete?", "delete a", () -> "keep a"));
    }

    private static CommandContext answeringYes() {
        var out = new ByteArrayOutputStream();
        return CommandContext.of(new ByteArrayInputStream(new byte[] {'y'}), out, out, Map.of())
                .onTerminal();
    }
}
