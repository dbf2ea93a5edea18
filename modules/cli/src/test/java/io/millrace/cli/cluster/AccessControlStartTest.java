package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandException;
import io.millrace.config.ConfigValues;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AccessControlStartTest {

    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    /// Node 1 has no access control, node 2 has these settings.
    private static String describe(Map<String, String> settings) throws CommandException {
        return AccessControlStart.describe(
                new TreeMap<>(Map.of(1, ConfigValues.of(Map.of()), 2, ConfigValues.of(settings))));
    }

    private static String refusal(Map<String, String> settings) {
        return String.valueOf(
                assertThrows(CommandException.class, () -> describe(settings)).getMessage());
    }

    @Test
    void anUpgradeThatWouldRefuseClientsIsRefused() throws CommandException {
        assertEquals("", describe(Map.of("super.users", "anna")));
        assertTrue(refusal(Map.of(AUTHORIZER, STANDARD)).startsWith("clients could not use node 2 any more"));
        assertTrue(refusal(Map.of(AUTHORIZER, "org.example.Authorizer")).startsWith("node 2 could not be started"));
        assertEquals(
                "node 2 will enforce ACLs; there are 0, so clients may still do everything",
                describe(Map.of(AUTHORIZER, STANDARD, "allow.everyone.if.no.acl.found", "true")));
    }
}
