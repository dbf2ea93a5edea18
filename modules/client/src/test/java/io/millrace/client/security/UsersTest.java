package io.millrace.client.security;

import static org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_512;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class UsersTest {

    /// A user that changes its own password could not log in for the second change otherwise.
    @Test
    void theMechanismOfTheClientIsChangedLast() {
        var both = List.of(SCRAM_SHA_256, SCRAM_SHA_512);
        assertEquals(List.of(SCRAM_SHA_512, SCRAM_SHA_256), Users.ownLast(both, "SCRAM-SHA-256"));
        assertEquals(both, Users.ownLast(both, "SCRAM-SHA-512"));
    }
}
