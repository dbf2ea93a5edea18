package io.millrace.cli.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.cli.command.CommandException;
import java.util.List;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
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
                ClientQuotaFilter.containsOnly(List.of(
                        ClientQuotaFilterComponent.ofEntity("user", "default"),
                        ClientQuotaFilterComponent.ofDefaultEntity("client-id"))),
                target.exactFilter());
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
