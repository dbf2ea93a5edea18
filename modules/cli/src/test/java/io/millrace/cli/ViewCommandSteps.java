package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.util.List;
import java.util.Map;

/// Tests the `topic view` commands against a broker.
public final class ViewCommandSteps {

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public ViewCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// A view is created, shown, consumed and deleted, alone and with its source.
    public void views() {
        var orders = operator.topic("orders", 2);
        var view = orders + ".eu";
        var filter = "region = 'EU'";
        operator.run("topic", "view", "create", view, "--from", orders, "--where", filter)
                .exits(ExitCode.OK);
        operator.run("topic", "view", "create", view, "--from", orders, "--where", filter)
                .exits(ExitCode.FAILED);
        var again = operator.run(
                "topic", "view", "create", view, "--from", orders, "--where", filter, "--if-not-exists", "--json");
        assertEquals(
                Map.of("name", view, "from", orders, "where", filter, "created", false),
                JsonTree.object(again.exits(ExitCode.OK).out()));

        var misspelt = operator.run("topic", "view", "create", view + ".2", "--from", orders + "x", "--where", filter)
                .exits(ExitCode.NOT_FOUND);
        assertTrue(misspelt.err().contains("topic " + orders + "x does not exist"), misspelt.err());
        assertTrue(misspelt.err().contains("did you mean: " + orders), misspelt.err());

        operator.run("produce", orders, "here", "--header", "region=EU", "--partition", "0")
                .exits(ExitCode.OK);
        operator.run("produce", orders, "there", "--header", "region=US", "--partition", "1")
                .exits(ExitCode.OK);
        assertEquals(
                List.of("here"),
                operator.run("consume", view).exits(ExitCode.OK).lines());
        operator.run("produce", orders, "there", "there", "--header", "region=US", "--partition", "0")
                .exits(ExitCode.OK);
        assertEquals(
                List.of("here"),
                operator.run("consume", view, "--from", "-1").exits(ExitCode.OK).lines());
        var refused = operator.run("produce", view, "no").exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("can only be read"), refused.err());

        for (var command : List.of(
                List.of("topic", "delete-records", view, "--before", "1", "--yes"),
                List.of("txn", "producers", view))) {
            var error = operator.run(command).exits(ExitCode.FAILED).err();
            assertTrue(error.contains(view + " is a view: its records are in " + orders), error);
        }

        var listed = operator.run("topic", "list").exits(ExitCode.OK);
        assertTrue(listed.lines().stream().anyMatch(line -> line.matches(view + " +2 +1 +" + orders)), listed.out());
        var views = operator.run("topic", "view", "list").exits(ExitCode.OK);
        assertTrue(views.out().contains(filter), views.out());
        var described = operator.run("topic", "describe", view).exits(ExitCode.OK);
        assertTrue(described.out().contains("view of     " + orders), described.out());
        var shown = operator.run("topic", "view", "describe", view, "--json").exits(ExitCode.OK);
        assertEquals(filter, JsonTree.object(shown.out()).get("where"));

        operator.run("topic", "view", "delete", orders, "--yes").exits(ExitCode.NOT_FOUND);
        operator.run("topic", "view", "delete", view, "--yes").exits(ExitCode.OK);
        operator.run("topic", "describe", view).exits(ExitCode.NOT_FOUND);
        operator.run("topic", "describe", orders).exits(ExitCode.OK);

        operator.run("topic", "view", "create", view, "--from", orders, "--where", filter)
                .exits(ExitCode.OK);
        assertEquals(
                List.of("deleted " + orders, "deleted %s, a view of %s".formatted(view, orders)),
                operator.run("topic", "delete", orders, "--yes")
                        .exits(ExitCode.OK)
                        .lines());
    }
}
