package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import io.millrace.client.ClientException;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.TopicInMemory;
import io.millrace.client.read.WaitPermits;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.json.JsonOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

final class SearchRouteTest {

    private static JsonNode search(TopicInMemory topic, String query) throws Exception {
        var newRecords = new NewRecords((_, _, _) -> new FetchResponseData(), new WaitPermits(10));
        var route = new SearchRoute(
                newRecords,
                (_, _, _, data) ->
                        data.stream().map(_ -> Optional.<String>empty()).toList());
        var request = new RestRequest(
                topic,
                Map.of("topic", TopicInMemory.NAME),
                RestRequest.parseQuery(query),
                new Headers(),
                ByteBuffer.allocate(0));
        return new ObjectMapper().readTree(route.handle(request).body().array());
    }

    private static Problem problem(TopicInMemory topic, String query) {
        return Problem.of(
                assertThrows(ClientException.class, () -> search(topic, query)).failure());
    }

    @Test
    void aPartitionWithoutALeaderIsNamedAndTheOthersAreSearched() throws Exception {
        var topic = new TopicInMemory().with("a").with("b").with("c").withoutLeader(1);
        for (var order : new String[] {"newest", "oldest"}) {
            var found = search(topic, "order=" + order);
            assertEquals(2, found.at("/messages").size(), found::toString);
            assertEquals("[1]", found.at("/missing_partitions").toString());
            assertEquals("true", found.at("/complete").toString());
        }
    }

    @Test
    void newMessagesOfTheOtherPartitionsAreFound() throws Exception {
        var topic = new TopicInMemory().with("a").with("b").withoutLeader(1);
        var found = search(topic, "timeout=1000&offset=0:0,1:0");
        assertEquals(1, found.at("/messages").size(), found::toString);
        assertEquals("{\"0\":1,\"1\":0}", found.at("/next_offsets").toString());
        assertEquals("[1]", found.at("/missing_partitions").toString());
    }

    @Test
    void aMissingPartitionIsAnsweredWithThoseThatThereAre() {
        var topic = new TopicInMemory().with("a").with("b");
        for (var query : List.of("partition=9", "offset=9:0")) {
            var problem = problem(topic, query);
            assertEquals("topic orders has the partitions 0 to 1", problem.getMessage());
        }
    }

    @Test
    void aSearchFailsIfNoPartitionHasALeader() {
        var topic = new TopicInMemory().with("a").withoutLeader(0);
        assertEquals(503, assertThrows(Problem.class, () -> search(topic, "")).status());
    }

    @Test
    void aClientWithoutTheRightLearnsWhichCommandGrantsIt() {
        var topic = new TopicInMemory().with("a").withoutRight();
        var problem = problem(topic, "");
        assertEquals(403, problem.status());
        var json = new JsonOutput();
        problem.writeTo(json);
        var text = new String(json.toBytes(), UTF_8);
        assertTrue(text.contains("millrace acl allow alice read topic orders\""), text);
    }
}
