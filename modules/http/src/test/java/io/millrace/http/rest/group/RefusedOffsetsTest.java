package io.millrace.http.rest.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import io.millrace.client.read.TopicInMemory;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Offsets that a group cannot get.
final class RefusedOffsetsTest {

    @Test
    void anOffsetAfterTheEndIsRefused() {
        var body = """
                {"topic": "orders", "partitions": [{"partition": 0, "offset": 1}, {"partition": 1, "offset": 3}]}""";
        var request = new RestRequest(
                new TopicInMemory().with("a").with("b", "c"),
                Map.of("group", "billing"),
                Map.of(),
                new Headers(),
                ByteBuffer.wrap(body.getBytes(UTF_8)));
        var problem = assertThrows(Problem.class, () -> GroupOffsetRoutes.commit(request));
        assertEquals(400, problem.status());
        assertEquals("partition 1 of orders ends at 2", problem.getMessage());
    }

    @Test
    void aResetToAnUnknownPlaceNamesThePlaces() {
        var problem = assertThrows(Problem.class, () -> OffsetReset.target("begin", 0));
        var document = UTF_8.decode(RestResponse.problem(problem).body()).toString();
        for (var place : new String[] {"earliest", "latest", "offset:18", "-100"})
            assertTrue(document.contains(place), document);
    }
}
