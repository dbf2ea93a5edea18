package io.millrace.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandException;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterFileTest {

    private static Entry read(byte[] bytes) throws Exception {
        return ClusterFile.read(Path.of("c.yaml"), new ByteArrayInputStream(bytes));
    }

    private static Entry read(String text) throws Exception {
        return read(text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void aFileFromWindowsIsRead(Charset encoding) throws Exception {
        var text = "\uFEFF---\r\n# Björn 🙂\r\ntopics:\r\n- name: orders  \r\n---\r\n";
        assertEquals(
                "orders",
                read(text.getBytes(encoding)).entries("topics").getFirst().required("name"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: &a\n  <<: *a\n", "a: &a\n  b: {<<: [*a]}\n", "x: &a {}\na: &a {<<: *a}\n"})
    void anAnchorCannotContainItself(String text) {
        var refusal = assertThrows(CommandException.class, () -> read(text));

        assertEquals("c.yaml, line 2: *a is inside of &a; name another anchor", refusal.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a%d: &a%1$d [*a%d, *a%2$d]\n", "a%d: &a%1$d {<<: [*a%d, *a%2$d]}\n"})
    void anchorsThatDoubleEachOtherAreRefused(String line) {
        var text = new StringBuilder("a0: &a0 {b: c}\n");
        for (int i = 1; i < 60; i++) text.append(line.formatted(i, i - 1));

        var message = String.valueOf(assertThrows(CommandException.class, () -> read(text.toString()))
                .getMessage());
        assertTrue(message.contains("with its aliases, the file has more than"), message);
    }

    @Test
    void valuesStayAsTheyAreWritten() throws Exception {
        var config = read("config: {a: no, b: 007, c: 1.10, d: [compact, delete], e: 1e3}")
                .settings("config");
        assertEquals(Map.of("a", "no", "b", "007", "c", "1.10", "d", "compact,delete", "e", "1e3"), config);
    }

    @Test
    void manyEntriesShareAnAnchor() throws Exception {
        var top = read("x-big: &big {partitions: 12, replicas: 3}\ntopics:\n"
                + "- {<<: *big, name: a, replicas: 2}\n".repeat(1_000));
        var last = TopicEntry.of(top.entries("topics").getLast());
        assertEquals(12, last.partitions());
        assertEquals(2, last.replicas());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics:/- name: a/  partitons: 3 | line 3: there is no field partitons here; did you mean partitions?",
                "topics:/- name: a/  partitions: many | line 3: partitions: 'many' is not a number",
                "topics:/- name: a/  name: b | line 3: name is given twice",
                "topics:/- name: a.b/- name: a_b | line 3: the name a_b is taken by a.b (c.yaml, line 2)",
                "topics:/- name: a/queues:/- name: a | line 4: the name a is taken",
                "topics:/- name: a/  config:/    retention.ms: | line 4: retention.ms has no value",
                "views: []/topics: | line 2: topics is a list",
                "owner:\u00a0a/topics: [] | line 2: mapping values are not allowed here; line 1 has a no-break space",
                "owner: a,b | line 1: an owner has",
                "topics:/- orders | line 2: fields are expected",
                "topics:/\t- name: a | line 2: found character '\\t(TAB)'",
                "topics:/- name: a\001b | line 2: YAML does not allow",
                "topics: []/---/views: [] | line 3: a second document",
                "queues:/- name: a/  lock: soon | line 3: lock: 'soon' must be a whole number of seconds",
                "views:/- name: a/  from: b/  where: x = | line 4: "
            })
    void anErrorNamesLineAndCause(String lines, String expected) {
        var message = String.valueOf(assertThrows(
                        CommandException.class,
                        () -> new TopicSection(new AppliedFiles(List.of(read(lines.replace('/', '\n'))))))
                .getMessage());
        assertTrue(message.startsWith("c.yaml, " + expected), message);
    }

    @Test
    void emptyAndEndlessFilesAreRefused() {
        for (var text : List.of("", "# nothing\n", "[".repeat(100_000), "topics: &all [*all]"))
            assertThrows(CommandException.class, () -> new TopicSection(new AppliedFiles(List.of(read(text)))));
    }

    @Test
    void everyAclIsReadAsItWasWritten() throws Exception {
        for (var type : ResourceType.values())
            for (var name : type == ResourceType.CLUSTER
                    ? List.of(ResourceType.CLUSTER_NAME)
                    : List.of("*", "a*", "null", " two words", "User:x", "a: #b"))
                for (var principal : List.of("User:*", "User:007", "User:null", "User:a:b", "Group:ops"))
                    for (boolean isPrefix : List.of(false, true)) {
                        var acl = new Acl(
                                new ResourcePattern(type, name, isPrefix),
                                principal,
                                "::1",
                                Operation.DESCRIBE_CONFIGS,
                                Acl.Permission.DENY);
                        assertEquals(List.of(acl), AclSection.read(read(ClusterFile.write(AclSection.entry(acl)))));
                    }
    }

    @Test
    void timesAreExportedExactly() {
        assertEquals("30d1s5ms", QueueEntry.time(Duration.ofDays(30).toMillis() + 1_005));
    }
}
