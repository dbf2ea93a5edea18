package io.millrace.request.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientIdentity;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ClientTableTest {

    private static final long SECOND_NS = 1_000_000_000;

    private final ClientTable table = new ClientTable(2);

    private static ClientIdentity identity(String id) {
        return new ClientIdentity("User:ann", id, "127.0.0.1", "", "");
    }

    private ClientActivity connect(String id) {
        return Objects.requireNonNull(table.connect(identity(id), 0));
    }

    private List<String> ids(long nowNs) {
        return table.all(nowNs).stream().map(each -> each.identity().clientId()).toList();
    }

    @Test
    void aNewClientReplacesOnlyADisconnectedClient() {
        var first = connect("a");
        assertSame(first, connect("a"));
        connect("b");
        table.disconnect(first);
        assertNull(table.connect(identity("c"), 0));
        table.disconnect(first);
        connect("c");
        assertEquals(List.of("b", "c"), ids(0));
    }

    @Test
    void aDisconnectedClientIsForgottenAfterTenMinutes() {
        table.disconnect(connect("a"));
        table.disconnect(connect("b"));
        connect("b");
        assertEquals(List.of("a", "b"), ids(ClientActivity.MEMORY_NS));
        assertEquals(List.of("b"), ids(ClientActivity.MEMORY_NS + 1));
    }

    @Test
    void aRateFollowsTheLastSeconds() {
        var client = connect("a");
        for (int second = 0; second < 35; second++) client.onProduce(second < 20 ? 7 : 100, second * SECOND_NS);
        assertEquals(
                100,
                client.report(1, ClusterImage.EMPTY, 35 * SECOND_NS).rates().producedBytes());
        assertEquals(
                0, client.report(1, ClusterImage.EMPTY, 55 * SECOND_NS).rates().producedBytes());
    }

    @Test
    void onlyTheLatestErrorsAreKept() {
        var client = connect("a");
        for (int i = 0; i < 100; i++)
            client.onError(
                    new ClientError.Kind("Produce", Errors.INVALID_RECORD, "t" + i / 2, ""), "a\nb", i * SECOND_NS);
        var errors = client.report(1, ClusterImage.EMPTY, 100 * SECOND_NS).errors();
        assertEquals(ClientActivity.MAX_ERRORS, errors.size());
        assertEquals(
                new ClientError(
                        new ClientError.Kind("Produce", Errors.INVALID_RECORD, "t49", ""),
                        "a\\u000ab",
                        2,
                        1_000,
                        false),
                errors.getFirst());
    }
}
