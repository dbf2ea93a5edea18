package io.millrace.cli.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

class QuotaLimitsTest {

    @Test
    void anErrorNamesTheMistakeAndAnExample() throws CommandException {
        assertEquals(Map.of("producer_byte_rate", 1e6), QuotaLimits.parse(List.of("producer_byte_rate=1000000")));
        assertEquals(Map.of("producer_byte_rate", 1e6), QuotaLimits.parse(List.of("producer_byte_rate=1e6")));
        assertRefused("'producer_byte_rate' is not QUOTA=LIMIT", "producer_byte_rate");
        assertRefused("'=5' is not QUOTA=LIMIT", "=5");
        assertEquals(Map.of("producer_byte_rate", 1_048_576.0), QuotaLimits.parse(List.of("producer_byte_rate=1MB")));
        assertRefused("request_percentage: 'half' is not a number such as 50 or 0.5", "request_percentage=half");
        assertRefused("a is given twice", "a=1", "a=2");
        assertRefused("there is no quota producer_rate; did you mean producer_byte_rate?", "producer_rate=1MB");
        assertRefused("there is no quota disk_byte; did you mean disk_bytes?", "disk_byte=1MB");
        assertRefused("there is no quota speed", "speed=fast");
    }

    @Test
    void aRefusalOfTheClusterNamesTheNearestQuota() {
        var refusal = new InvalidRequestException("Invalid configuration key producer_rate");
        assertEquals(
                "there is no quota producer_rate; did you mean producer_byte_rate?",
                QuotaLimits.explain(refusal, List.of("producer_rate")).getMessage());
        var invalid = new InvalidRequestException("Quota producer_byte_rate must be greater than 0");
        assertEquals(
                invalid.getMessage(),
                QuotaLimits.explain(invalid, List.of("producer_byte_rate")).getMessage());
    }

    private static void assertRefused(String problem, String... arguments) {
        var refusal = assertThrows(CommandException.class, () -> QuotaLimits.parse(List.of(arguments)));
        assertEquals(problem, refusal.getMessage());
        assertTrue(String.valueOf(refusal.hint()).startsWith("for example: producer_byte_rate=1MB"));
    }
}
