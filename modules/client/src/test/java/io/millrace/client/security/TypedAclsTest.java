package io.millrace.client.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedAclsTest {

    private static Acl denial(String principal, String topic, String host) {
        return new Acl(
                ResourcePattern.of(ResourceType.TOPIC, topic), principal, host, Operation.READ, Acl.Permission.DENY);
    }

    @ParameterizedTest
    @ValueSource(strings = {" pay", "pay\u00a0", "a, pay", "a pay", "'pay'", "[a,pay]", "pa*, b", "pay\u200b", "pay *"})
    void aDenialHoldsForTheTopicThatItMeans(String name) {
        var acls = new TypedAcls(List.of(denial("User:ann", name, "*")));
        assertTrue(acls.all().stream().anyMatch(acl -> acl.resources().matches(ResourceType.TOPIC, "pay")));
        assertFalse(acls.all().stream().anyMatch(acl -> acl.resources().matches(ResourceType.TOPIC, "news")));
        assertEquals(List.of(), acls.problems());
    }

    @ParameterizedTest
    @CsvSource({
        "user:acme, ALLOW, READ, TOPIC",
        "'User:acme ', ALLOW, READ, TOPIC",
        "Team:acme, DENY, READ, TOPIC",
        "User:acme-*, DENY, READ, TOPIC",
        "User:acme, DENY, WRITE, GROUP",
        "User:acme, DENY, ALTER, CLUSTER"
    })
    void anAclForNobodyOrNothingIsAProblem(
            String principal, Acl.Permission permission, Operation operation, ResourceType type) {
        var acl = new Acl(ResourcePattern.of(type, "pay"), principal, "*", operation, permission);
        assertEquals(1, new TypedAcls(List.of(acl)).problems().size());
    }

    @Test
    void usersAndHostsAreReadAsMeant() {
        var typed = denial("user: ann, Bob Lee", "pay", "::1");
        assertEquals(
                List.of(
                        typed,
                        denial("User:ann", "pay", "0:0:0:0:0:0:0:1"),
                        denial("User:Bob Lee", "pay", "0:0:0:0:0:0:0:1")),
                new TypedAcls(List.of(typed)).all());
    }

    @Test
    void nothingElseIsWidenedAndWhatNeverMatchesIsNamed() {
        var permission = new Acl(
                ResourcePattern.of(ResourceType.TOPIC, "a, b"), "User:ann", "*", Operation.READ, Acl.Permission.ALLOW);
        var acls = new TypedAcls(List.of(
                permission,
                denial("User:CN=a,O=b", "*", "*"),
                denial("User:ann", "*.pay", "*"),
                denial("User:ann", "pay", "10.0.0.0/8")));
        assertEquals(acls.typed(), acls.all());
        assertEquals(3, acls.problems().size());
    }
}
