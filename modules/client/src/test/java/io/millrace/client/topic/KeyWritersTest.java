package io.millrace.client.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Splits;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.KeyReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyWritersTest {

    private static KeyReport report(String software, long keys, long ageMs, String... partitioners) {
        var client = new ClientIdentity("User:anna", "shop", "10.0.0.7", software, "1");
        return new KeyReport(client, "orders", List.of(partitioners), keys, ageMs, ClientReport.NEVER, false);
    }

    private static List<String> fixes(KeyReport... reports) {
        return new KeyWriters(new TopicKeys(4, null, Splits.NONE), List.of(reports), true)
                .conflicts().stream().map(KeyWriters.Conflict::fix).toList();
    }

    @Test
    void librdkafkaGivesWayToJavaEvenIfItWritesMore() {
        assertEquals(
                List.of("Set partitioner=murmur2_random in that client."),
                fixes(report("librdkafka", 900, 0, "crc32"), report("apache-kafka-java", 9, 0, "murmur2")));
    }

    @Test
    void keysThatFitSeveralPartitionersAreNoConflict() {
        assertEquals(
                List.of(), fixes(report("librdkafka", 900, 0, "crc32"), report("other", 1, 0, "murmur2", "crc32")));
    }

    @Test
    void anUnknownPartitionerConflictsOnlyWithAKnownPartitioner() {
        assertEquals(List.of(), fixes(report("one", 99, 0), report("other", 99, 0)));
        assertEquals(
                1,
                fixes(report("one", 99, 0), report("other", 99, 0, "murmur2")).size());
    }

    @Test
    void aCorrectedClientIsNotNamed() {
        assertEquals(
                List.of(), fixes(report("librdkafka", 900, 40_000, "crc32"), report("librdkafka", 9, 0, "murmur2")));
    }
}
