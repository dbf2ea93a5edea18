package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.command.CommandException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class DelayOptionsTest {

    @ParameterizedTest
    @CsvSource({
        "2026-11-21 09:00 +0100, 2026-11-21T09:00:00+01:00",
        "2026-11-21T09:00+0100, 2026-11-21T09:00:00+01:00",
        "2026-11-21T08:00UTC, 2026-11-21T08:00:00Z",
        "2026-11-21T08:00Z, 2026-11-21T08:00Z",
        "1795248000000, 1795248000000"
    })
    void theDueTimeIsSentInAFormThatOlderNodesRead(String typed, String sent) throws CommandException {
        var options = CommandLine.populateCommand(new DelayOptions(), "--at", typed);
        assertEquals(sent, new String(options.header().value(), UTF_8));
    }
}
