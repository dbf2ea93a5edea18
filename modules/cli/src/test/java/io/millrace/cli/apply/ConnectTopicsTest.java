package io.millrace.cli.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.activity.ClientList;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectTopicsTest {

    private static final List<String> COMPACTED = List.of("state", "prices");

    private static ClientReport reader(String id, String topic) {
        return new ClientReport(
                new ClientIdentity("User:a", id, "127.0.0.1", "", ""),
                new ClientReport.Presence(List.of(1), 1, true, 0, 0, 0, 0),
                new ClientReport.Rates(0, 0, 0),
                new ClientReport.Names(List.of(), List.of(topic), List.of()),
                List.of(),
                null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"etl-offsets", "etl-worker1-statuses", "consumer-etl-2"})
    void aTopicIsRecognisedByItsReader(String id) {
        var clients = new ClientList(List.of(reader(id, "state"), reader("shop", "prices")), List.of());
        assertEquals(List.of("state"), ConnectTopics.among(COMPACTED, List.of("etl"), clients));
    }

    @Test
    void workersThatAreNotSeenMayReadAnyTopic() {
        var none = new ClientList(List.of(), List.of());
        assertEquals(COMPACTED, ConnectTopics.among(COMPACTED, List.of("etl"), none));
        assertEquals(List.of(), ConnectTopics.among(COMPACTED, List.of(), none));
    }
}
