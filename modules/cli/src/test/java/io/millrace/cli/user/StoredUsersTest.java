package io.millrace.cli.user;

import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class StoredUsersTest {

    /// A user that changes its own password could not log in for the second change otherwise.
    @Test
    void theMechanismOfTheClientIsChangedLast() {
        var both = List.of(SCRAM_SHA_256, SCRAM_SHA_512);
        assertEquals(List.of(SCRAM_SHA_512, SCRAM_SHA_256), StoredUsers.ownLast(both, "SCRAM-SHA-256"));
        assertEquals(both, StoredUsers.ownLast(both, "SCRAM-SHA-512"));
    }
}
