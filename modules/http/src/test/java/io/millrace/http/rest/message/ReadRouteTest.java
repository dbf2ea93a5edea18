package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.TopicInMemory;
import io.millrace.client.read.WaitPermits;
import io.millrace.http.rest.group.GroupMembers;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.model.metrics.MemoryAccount;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

final class ReadRouteTest {

    private final Headers headers = new Headers();

    /// Every value that is not empty has a schema.
    private JsonNode read(String query) throws Exception {
        var newRecords = new NewRecords((_, _, _) -> new FetchResponseData(), new WaitPermits(10));
        var route = new ReadRoute(
                newRecords,
                new GroupMembers(newRecords, (_, _) -> false, MemoryAccount.UNLIMITED),
                (_, part, _, data) -> data.stream()
                        .map(each -> Optional.ofNullable(each.bytesOf(part))
                                .map(bytes -> "decoded " + UTF_8.decode(bytes.duplicate())))
                        .toList());
        var request = new RestRequest(
                new TopicInMemory().with("a").with("b"),
                Map.of("topic", TopicInMemory.NAME),
                RestRequest.parseQuery(query),
                headers,
                ByteBuffer.allocate(0));
        return new ObjectMapper().readTree(route.handle(request).body().array());
    }

    @Test
    void messagesAreDecodedIfTheClientWantsIt() throws Exception {
        var decoded = read("decode=true").at("/decoded");
        assertEquals("{\"0:0\":{\"value\":\"decoded a\"},\"1:0\":{\"value\":\"decoded b\"}}", decoded.toString());
        assertEquals(false, read("").has("decoded"));
    }

    @Test
    void aStreamIsNotDecoded() {
        headers.set("Accept", EventStream.CONTENT_TYPE);
        assertThrows(Problem.class, () -> read("decode=true"));
    }
}
