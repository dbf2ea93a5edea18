package io.millrace.cli.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.cli.command.CommandException;
import io.millrace.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class QuotaTargetTest {

    private static QuotaTarget parse(String... options) throws CommandException {
        var target = CommandLine.populateCommand(new QuotaTarget(), options);
        target.validate();
        return target;
    }

    /// A client id may be `default`, too.
    @Test
    void aNameIsNoDefault() throws CommandException {
        var target = parse("--user", "default", "--default-client-id");
        assertEquals("user default, default client id", target.toString());
        assertEquals(
                Json.object("user", "default", "client-id", null),
                target.entity().names());
    }

    @Test
    void aQuotaForAMistypedUserCanBeRemoved() throws CommandException {
        assertEquals(
                "millrace quota remove producer_byte_rate --user 'big ling' --client-id app",
                parse("--user", "big ling", "--client-id", "app")
                        .removalCommand("big ling", List.of("producer_byte_rate")));
    }

    @Test
    void contradictionsAreRefused() {
        assertThrows(CommandException.class, () -> parse("--user", "ann", "--default-user"));
        assertThrows(CommandException.class, () -> parse("--user", "ann", "--default-ip"));
    }
}
