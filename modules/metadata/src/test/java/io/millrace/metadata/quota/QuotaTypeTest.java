package io.millrace.metadata.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaTypeTest {

    @Test
    void typesAreFoundByTheirNameInKafka() {
        for (var type : QuotaType.values()) assertEquals(Optional.of(type), QuotaType.find(type.label()));
        assertEquals(Optional.empty(), QuotaType.find("PRODUCER_BYTE_RATE"));
    }

    @Test
    void limitsAreCheckedAsInKafka() {
        for (var type : QuotaType.values()) {
            assertEquals("", type.findProblem(1));
            assertEquals("Quota " + type.label() + " must be greater than 0", type.findProblem(0));
            assertEquals("Quota " + type.label() + " must be a finite number", type.findProblem(Double.NaN));
        }
        assertEquals("", QuotaType.REQUEST_PERCENTAGE.findProblem(0.5));
        assertEquals("consumer_byte_rate cannot be a fractional value.", QuotaType.CONSUMER_BYTE_RATE.findProblem(1.5));
        assertEquals("", QuotaType.PRODUCER_BYTE_RATE.findProblem(1e15));
        assertEquals(
                "Proposed value for producer_byte_rate is too large for a LONG.",
                QuotaType.PRODUCER_BYTE_RATE.findProblem(1e30));
        assertEquals(
                "Proposed value for connection_creation_rate is too large for an INT.",
                QuotaType.CONNECTION_CREATION_RATE.findProblem(1e10));
    }
}
