package io.millrace.cli.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandException;
import io.millrace.config.ConfigValues;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class AclArgumentsTest {

    private static List<String> allowed(String... arguments) throws CommandException {
        var parsed = new AclArguments();
        new CommandLine(parsed).parseArgs(arguments);
        return parsed.acls(Permission.ALLOW).stream().map(Acl::toString).toList();
    }

    @Test
    void aRightIsForOneResource() throws CommandException {
        assertEquals(List.of("User:billing may read topic orders"), allowed("billing", "read", "topic", "orders"));
        assertEquals(
                List.of("User:* may describe configs of every topic that begins with orders- from 10.0.0.7"),
                allowed("*", "describe-configs", "topic", "orders-*", "--host", "10.0.0.7"));
        assertEquals(List.of("Group:x may alter the cluster"), allowed("Group:x", "alter", "cluster"));
        assertEquals(
                List.of("User:jobs may create tokens for user User:billing"),
                allowed("jobs", "create-tokens", "user", "billing"));
    }

    @Test
    void theSameArgumentsRemoveTheAcls() {
        var parsed = new AclArguments();
        new CommandLine(parsed)
                .parseArgs("biling", "consumer", "topic", "orders-*", "--group", "b", "--host", "10.0.0.7");
        assertEquals(
                "millrace acl remove biling consumer topic 'orders-*' --group b --host 10.0.0.7",
                parsed.removalCommand());
    }

    @Test
    void rolesHaveAllRightsThatSuchAClientNeeds() throws CommandException {
        assertEquals(
                List.of("User:billing may read topic orders", "User:billing may read group b"),
                allowed("billing", "consumer", "topic", "orders", "--group", "b"));
        assertEquals(
                List.of("User:shop may write every topic", "User:shop may write transactional id s"),
                allowed("shop", "producer", "topic", "*", "--transactional-id", "s"));
        assertEquals(
                List.of(
                        "User:b may do everything with every topic that begins with app-",
                        "User:b may do everything with group app",
                        "User:b may do everything with every transactional id that begins with app-"),
                allowed("b", "streams", "app"));
        assertEquals(
                List.of(
                        "User:app may do everything with every topic that begins with acme.",
                        "User:app may do everything with every group that begins with acme.",
                        "User:app may do everything with every transactional id that begins with acme."),
                allowed("app", "tenant", "acme."));
        assertEquals(
                ResourceType.values().length, allowed("anna", "administrator").size());
    }

    @Test
    void mistakesAreExplained() {
        assertTrue(message("billing", "consumer", "topic", "orders").contains("--group"));
        assertTrue(message("billing", "raed", "topic", "orders").contains("read"));
        assertTrue(message("billing", "read", "tpoic", "orders").contains("topic"));
        assertTrue(message("billing", "read", "orders").contains("topic orders"));
        assertTrue(message("billing").contains("read topic orders"));
        assertTrue(message("app", "tenant").contains("tenant acme."));
        assertTrue(message("app", "tenant", "a b").contains("no topic name can begin with 'a b'"));
        assertTrue(message("app", "tenant", "__").contains("__consumer_offsets"));
    }

    /// An ACL may deny a part of these topics.
    @Test
    void onlyOneResourceCanBeChecked() throws CommandException {
        assertEquals(
                "topic orders", AclCheck.oneResource(List.of("topic", "orders")).toString());
        for (var pattern : List.of("orders-*", "*")) {
            var words = List.of("topic", pattern);
            var refused = assertThrows(CommandException.class, () -> AclCheck.oneResource(words));
            assertTrue(String.valueOf(refused.getMessage()).contains("name one topic instead of " + pattern));
        }
    }

    @Test
    void nodesThatReadNoGroupsAreNamed() {
        var reading = ConfigValues.of(Map.of("authorizer.groups.claim", "groups"));
        var warning = AclCreation.groupsWarning(new TreeMap<>(Map.of(1, reading, 2, ConfigValues.EMPTY)))
                .orElseThrow();
        assertTrue(warning.contains("on these nodes: 2;"), warning);
    }

    @Test
    void nodesThatDoNotEnforceAclsAreNamed() {
        var enforcing = ConfigValues.of(
                Map.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
        var open = ConfigValues.of(Map.of("super.users", "User:admin"));
        assertEquals("", AclCreation.warning(new TreeMap<>(Map.of(1, enforcing, 2, enforcing))));
        var warning = AclCreation.warning(new TreeMap<>(Map.of(1, enforcing, 2, open, 3, open)));
        assertTrue(warning.contains("on these nodes: 2, 3;"), warning);
    }

    private static String message(String... arguments) {
        return String.valueOf(
                assertThrows(CommandException.class, () -> allowed(arguments)).getMessage());
    }
}
