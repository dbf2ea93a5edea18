package io.millrace.http.rest.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.http.rest.route.Problem;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicBodiesTest {

    @Test
    void settingsMayHaveAnyScalarType() throws Problem {
        var spec = TopicBodies.parseNew("""
            {"name": "orders", "num_partitions": null, "replication_factor": 3,
             "config": {"retention.ms": 9223372036854775807, "preallocate": true, "cleanup.policy": "compact"}}
            """.getBytes(UTF_8));
        assertEquals("orders", spec.name());
        assertNull(spec.partitions());
        assertEquals(3, spec.replicas());
        assertEquals(
                List.of("9223372036854775807", "true", "compact"),
                List.copyOf(spec.config().values()));
    }

    @Test
    void aChangeResetsSettingsWithNull() throws Problem {
        var spec = TopicBodies.parseChange("orders", "{\"config\": {\"retention.ms\": null}}".getBytes(UTF_8))
                .topic();
        assertEquals(Collections.singletonMap("retention.ms", null), spec.config());
    }

    @Test
    void otherBodiesAreRefused() {
        for (var body : List.of(
                "",
                "[]",
                "{",
                "{}",
                "{\"name\": 1}",
                "{\"name\": \"a\"} {}",
                "{\"name\": \"a\", \"partitions\": 3}",
                "{\"name\": \"a\", \"num_partitions\": -1}",
                "{\"name\": \"a\", \"num_partitions\": 1.5}",
                "{\"name\": \"a\", \"num_partitions\": 2147483648}",
                "{\"name\": \"a\", \"replication_factor\": 99999999999999999999}",
                "{\"name\": \"a\", \"config\": []}",
                "{\"name\": \"a\", \"config\": {\"a\": {}}}")) {
            var problem = assertThrows(Problem.class, () -> TopicBodies.parseNew(body.getBytes(UTF_8)), body);
            assertEquals(400, problem.status(), body);
        }
    }
}
