package io.millrace.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MissingRightTest {

    private static String message(String user, Operation operation, ResourceType type, String name) {
        return new MissingRight(user, operation, type, name).message();
    }

    @Test
    void theMessageHasTheCommandThatGrantsTheRight() {
        assertEquals(
                "User:billing needs permission to create topic orders; an administrator grants it with: "
                        + "millrace acl allow billing create topic orders",
                message("User:billing", Operation.CREATE, ResourceType.TOPIC, "orders"));
        assertEquals(
                "User:billing needs permission to alter configs of the cluster; an administrator grants it with: "
                        + "millrace acl allow billing alter-configs cluster",
                message("User:billing", Operation.ALTER_CONFIGS, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME));
    }

    /// A client chooses the names, and an administrator may paste the command.
    @Test
    void noNameCanAddAnotherCommand() {
        assertEquals(
                "User:CN=b c needs permission to read group a'; rm; an administrator grants it with: "
                        + "millrace acl allow 'CN=b c' read group 'a'\\''; rm'",
                message("User:CN=b c", Operation.READ, ResourceType.GROUP, "a'; rm"));
        assertEquals(
                "User:ada needs permission to read group a*",
                message("User:ada", Operation.READ, ResourceType.GROUP, "a*"));
        assertEquals(
                "User:ada needs permission to read group a\nb",
                message("User:ada", Operation.READ, ResourceType.GROUP, "a\nb"));
    }

    /// A message of the protocol has at most 32,767 bytes, and so has a name.
    @Test
    void aLongNameIsCut() {
        assertEquals(
                "User:ada needs permission to read group " + "g".repeat(249) + "...",
                message("User:ada", Operation.READ, ResourceType.GROUP, "g".repeat(32_767)));
    }

    @Test
    void aTopicWithCopiesAlsoNeedsTheirSources() {
        assertEquals(
                "User:ada needs permission to read topic dlq.a, and the sources of its records; an administrator grants"
                        + " it with: millrace acl allow ada read topic dlq.a",
                new MissingRight("User:ada", Operation.READ, ResourceType.TOPIC, "dlq.a").message());
    }
}
