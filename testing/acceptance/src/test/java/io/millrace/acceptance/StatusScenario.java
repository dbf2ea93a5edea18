package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `millrace status` on a healthy node that two teams share. [ClusterCliScenario] has broken clusters.
@MillraceOnly("Kafka has no such command")
@Tag("full")
@Tag("commands")
class StatusScenario {

    private static TenantBroker broker;

    @BeforeAll
    static void start() {
        broker = new TenantBroker(Map.of());
        broker.run("topic create shop.orders -p 1 -r 1");
        broker.run("produce shop.orders a b c d e f");
        Map.of("shop.mail", 5, "audit", 1, "billing", 2, "search", 3, "archive", 6)
                .forEach((group, offset) -> broker.api.expect(
                        200,
                        "POST",
                        "consumer-groups/%s/offsets".formatted(group),
                        "{\"topic\": \"shop.orders\", \"partitions\": [{\"partition\": 0, \"offset\": %d}]}"
                                .formatted(offset)));
        broker.run("queue create jobs -p 1");
        broker.run("produce jobs one two");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void oneScreenHasTheLargestBacklogsAndWhatToDo() {
        assertLinesMatch(
                List.of(
                        "health    healthy",
                        "cluster   1 of 1 node running, \\d+ topics, \\d+ partitions",
                        "survives  the loss of any node: no; .*",
                        "traffic   .*B/s in from \\d+ producers?, .*B/s out to \\d+ consumers?",
                        "memory    \\d+% used: .*B of state, .*B of requests",
                        "backup    none: there is no object store",
                        "groups    4 of 5 behind",
                        "queues    1 of 1 behind",
                        "",
                        "GROUP    LAG  MEMBERS",
                        "audit      5        0",
                        "billing    4        0",
                        "search     3        0",
                        "",
                        "QUEUE  READY .*",
                        "jobs       2 .*",
                        "",
                        "next      queue jobs has jobs, and no workers",
                        " +start its workers; see: millrace why jobs",
                        " +group audit is behind, and has no members",
                        ">> 1 >>",
                        " +\\d more in: millrace status --json"),
                broker.run("status").lines().toList());
    }

    @Test
    void theJsonHasAllGroups() {
        var json = broker.run("status --json");
        assertTrue(json.contains("{\"group\":\"archive\",\"lag\":0,\"members\":0}]"), json);
        assertTrue(json.contains("\"backup\":{\"location\":null,\"ageMs\":null}"), json);
        assertTrue(json.endsWith("\"gaps\":[]}"), json);
    }

    @Test
    void clusterWaitNamesAMissingPermissionInsteadOfAnOutage(@TempDir Path directory) throws IOException {
        broker.createUser("guest");
        var file = broker.commandConfig("guest", directory);
        var refused = CliRun.of("cluster", "wait", "--timeout", "20s", "--command-config", file.toString());

        assertTrue(refused.exits(1).err().contains("acl allow guest describe cluster"), refused.err());
        assertFalse(refused.err().contains("no controller"), refused.err());
    }

    @Test
    void aTenantSeesItsOwnGroupsAndNoVerdictOnTheCluster(@TempDir Path directory) throws IOException {
        broker.createUser("shop");
        broker.run("acl allow shop read topic shop.orders");
        broker.run("acl allow shop read group shop.mail");
        var file = broker.commandConfig("shop", directory);
        var run = CliRun.of("status", "--command-config", file.toString()).exits(0);

        assertEquals(
                "health    unknown, but no problem in what you may see",
                run.lines().getFirst());
        assertTrue(
                run.lines()
                        .containsAll(List.of(
                                "survives  unknown",
                                "memory    unknown",
                                "backup    unknown",
                                "groups    1 of 1 behind")),
                run.out());
        assertTrue(run.err().contains("permission to describe the cluster"), run.err());
        for (var hidden : List.of("audit", "billing", "jobs"))
            assertFalse((run.out() + run.err()).contains(hidden), run.out());
    }
}
