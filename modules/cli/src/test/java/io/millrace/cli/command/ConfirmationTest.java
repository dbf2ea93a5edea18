package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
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

    @Test
    void onlyAPersonIsAskedAndOnlyBeforeALoss() throws Exception {
        var out = new ByteArrayOutputStream();
        var script = CommandContext.of(new ByteArrayInputStream(new byte[] {'n'}), out, out, Map.of());
        var loss = new Costs(List.of(new Cost(Cost.Kind.RECORDS, "topic a", "unknown", null)));
        var change = new Costs(List.of(new Cost(Cost.Kind.CHANGE, "topic a", "1 -> 2", null)));

        new Confirmation().askBeforeLoss(script, loss);
        new Confirmation().askBeforeLoss(script.onTerminal().inScript(), loss);
        new Confirmation().askBeforeLoss(script.onTerminal(), change);
        assertThrows(CommandException.class, () -> new Confirmation().askBeforeLoss(script.onTerminal(), loss));
    }
}
