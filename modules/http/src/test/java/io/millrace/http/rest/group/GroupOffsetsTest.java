package io.millrace.http.rest.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.sun.net.httpserver.Headers;
import io.millrace.client.read.TopicInMemory;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.Route;
import io.millrace.http.rest.route.RouteTable;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The lag and the resets of a group that has read 30 of the 100 messages of a partition.
final class GroupOffsetsTest {

    private final TopicInMemory topic = new TopicInMemory()
            .with(Collections.nCopies(100, "a").toArray(new String[0]))
            .withCommitted(0, 30);

    private JsonNode call(Route route, String body) throws Exception {
        var request = new RestRequest(
                topic, Map.of("group", "billing"), Map.of(), new Headers(), ByteBuffer.wrap(body.getBytes(UTF_8)));
        return new ObjectMapper().readTree(route.handle(request).body().array());
    }

    private JsonNode offset() throws Exception {
        return call(GroupOffsetRoutes::list, "").at("/offsets/0");
    }

    private long resetTo(String place) throws Exception {
        var body = "{\"topic\": \"orders\", \"to\": \"%s\", \"dry_run\": true}".formatted(place);
        return call(OffsetReset::handle, body).at("/moves/0/to").asLong();
    }

    @Test
    void theLagIsWhatTheGroupHasNotRead() throws Exception {
        assertEquals("70", offset().at("/lag").toString());
    }

    @Test
    void deletedMessagesAreNoLag() throws Exception {
        topic.withStart(0, 90);
        assertEquals("10", offset().at("/lag").toString());
        assertTrue(offset().at("/lag_seconds").asLong() > 0);
    }

    @Test
    void aGroupIsNotBehindInAnEmptyPartition() throws Exception {
        topic.withStart(0, 100);
        assertEquals("0", offset().at("/lag_seconds").toString());
        assertEquals("0", offset().at("/lag").toString());
    }

    /// The timestamp of each message is its offset.
    @ParameterizedTest
    @CsvSource({
        "earliest, 0",
        "latest, 100",
        "-10, 20",
        "+10, 40",
        "-0, 30",
        "-500, 0",
        "offset:18, 18",
        "offset:500, 100",
        "1970-01-01T00:00:00.044Z, 44",
        "1969-01-01T00:00:00Z, 0"
    })
    void aResetGoesToItsPlace(String place, long offset) throws Exception {
        assertEquals(offset, resetTo(place));
    }

    @ParameterizedTest
    @CsvSource({"end-10, 90", "end-500, 0", "committed-10, 20", "committed+10, 40", "committed+500, 100"})
    void aDistanceCanNameItsOrigin(String place, long offset) throws Exception {
        assertEquals(offset, resetTo(place));
    }

    @Test
    void aDistanceWithAnOriginCountsOpenTransactionsAsTheCommandLineDoes() throws Exception {
        topic.withOpenTransaction(0, 50);
        assertEquals(90, resetTo("end-10"));
        assertEquals(70, resetTo("committed+40"));
    }

    @Test
    void otherPlacesEndBeforeAnOpenTransaction() throws Exception {
        topic.withOpenTransaction(0, 50);
        assertEquals(50, resetTo("latest"));
        assertEquals(50, resetTo("+40"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "0", "\"yes\"", "\"\"", "null"})
    void aDryRunThatCannotBeReadIsRefused(String flag) {
        var problem = assertThrows(Problem.class, () -> resetWithDryRun(flag));
        assertEquals(400, problem.status());
    }

    @ParameterizedTest
    @CsvSource({
        "18, the first record since 1970-01-01T00:00:00.018Z",
        "offset:18, offset 18",
        "-100, 100 before the committed offset",
        "latest, 'the end, before open transactions'"
    })
    void aResetSaysHowItsPlaceWasRead(String place, String meaning) throws Exception {
        var body = "{\"topic\": \"orders\", \"to\": \"%s\", \"dry_run\": true}".formatted(place);
        assertEquals(meaning, call(OffsetReset::handle, body).at("/read_as").asString());
    }

    @Test
    void messagesBehindAnOpenTransactionAreLag() throws Exception {
        topic.withOpenTransaction(0, 30);
        assertEquals("70", offset().at("/lag").toString());
    }

    @Test
    void aDryRunMayBeInQuotes() throws Exception {
        assertTrue(resetWithDryRun("\"True\"").at("/dry_run").asBoolean());
    }

    @Test
    void aDeletionDoesNotOverlookADryRunInItsBody() {
        var entry = new RouteTable.Entry("DELETE", "offsets", Set.of(), _ -> fail("deleted"));
        var problem = assertThrows(Problem.class, () -> call(entry::handle, "{\"dry_run\": true}"));
        assertEquals(400, problem.status());
    }

    private JsonNode resetWithDryRun(String flag) throws Exception {
        return call(OffsetReset::handle, "{\"topic\": \"orders\", \"to\": \"earliest\", \"dry_run\": " + flag + "}");
    }
}
