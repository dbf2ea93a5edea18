package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.request.RequestQueue;
import io.millrace.request.SequentialHandler;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SequentialHandlerTest {

    @TempDir
    Path dir;

    private final List<Promise<ListGroupsResponseData>> started = new ArrayList<>();

    @Test
    void aLongRequestWaitsForThoseOfItsLoop() throws IOException {
        try (var fixture = new BrokerFixture(dir, 2)) {
            var handler = new SequentialHandler<ListGroupsRequestData, ListGroupsResponseData>(
                    (_, _) -> {
                        var response = new Promise<ListGroupsResponseData>();
                        started.add(response);
                        return response;
                    },
                    new RequestQueue(2),
                    request -> request.statesFilter().isEmpty());
            var isLong = new ListGroupsRequestData();
            var isShort = new ListGroupsRequestData().setStatesFilter(List.of("Empty"));
            var contexts = fixture.loops.stream()
                    .map(loop -> fixture.requestContext(
                            ApiKeys.LIST_GROUPS, 5, new TestConnection(loop), new TestFrame(ByteBuffer.allocate(0))))
                    .toList();
            handler.handle(contexts.getFirst(), isLong);
            var second = handler.handle(contexts.getFirst(), isLong);
            assertEquals(1, started.size());
            handler.handle(contexts.getFirst(), isShort);
            handler.handle(contexts.getLast(), isLong);
            assertEquals(3, started.size(), "a short one, and one of another loop");

            started.getFirst().complete(new ListGroupsResponseData());
            assertEquals(4, started.size());
            started.getLast().complete(new ListGroupsResponseData());
            assertTrue(second.isDone());
        }
    }
}
