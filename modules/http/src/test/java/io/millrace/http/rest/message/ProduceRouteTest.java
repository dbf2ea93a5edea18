package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.Headers;
import io.millrace.client.produce.OrdersLeader;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.RouteTable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Test;

class ProduceRouteTest {

    private final OrdersLeader leader = new OrdersLeader();
    private final RouteTable.Entry route = new RouteTable.Entry(
            "POST", "topics/{topic}/messages", ProduceRoute.PARAMETERS, new ProduceRoute((_, _, _, _, _) -> List.of()));

    /// The message that the leader receives.
    private Record write(Map<String, String> query, Map<String, String> headers, String body) throws Exception {
        leader.responses.add(OrdersLeader.written(0));
        var all = new Headers();
        headers.forEach(all::add);
        var request =
                new RestRequest(leader, Map.of("topic", "orders"), query, all, ByteBuffer.wrap(body.getBytes(UTF_8)));
        assertEquals(201, route.handle(request).status());
        var topic = leader.requests.getFirst().topicData().iterator().next();
        var records = (MemoryRecords) topic.partitionData().getFirst().records();
        return records.records().iterator().next();
    }

    @Test
    void aHeaderKeepsItsBytes() throws Exception {
        var asReceived = new String("Zürich".getBytes(UTF_8), ISO_8859_1);
        var headers = Map.of("Content-Type", "application/octet-stream", "X-Header-City", asReceived);
        var header = write(Map.of(), headers, "photo").headers()[0];
        assertEquals("city", header.key());
        assertEquals("Zürich", new String(header.value(), UTF_8));
    }

    @Test
    void parametersThatWouldBeIgnoredAreRefused() throws Exception {
        var json = "{\"value\": 1}";
        for (var name : List.of("key", "partition", "timestamp", "foo"))
            assertThrows(Problem.class, () -> write(Map.of(name, "1"), Map.of(), json), name);
        assertThrows(Problem.class, () -> write(Map.of(), Map.of("X-Header-City", "Bern"), json));
        assertEquals(List.of(), leader.requests);

        var asBytes = Map.of("Content-Type", "application/octet-stream");
        var message = write(Map.of("key", "cat"), asBytes, "photo");
        assertEquals("cat", UTF_8.decode(message.key()).toString());
    }

    @Test
    void theKeyOfAJsonMessageIsAField() {
        var problem = assertThrows(Problem.class, () -> write(Map.of("key", "1"), Map.of(), "{\"value\": 1}"));
        assertEquals(
                "with JSON, the key is a field of the message: {\"key\": \"cat\", \"value\": ...}",
                problem.getMessage());
    }

    @Test
    void aResponseEndsWithALineBreak() {
        var body = RestResponse.json(200, out -> out.startObject().endObject()).body();
        assertEquals("{}\n", UTF_8.decode(body).toString());
    }
}
