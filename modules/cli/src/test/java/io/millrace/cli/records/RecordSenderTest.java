package io.millrace.cli.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class RecordSenderTest {

    /// The producer reports it as it is, or wraps it if it was refused before it got the record.
    @Test
    void aRefusalNamesTheTopic() {
        var refusal = new ClusterAuthorizationException("Cluster authorization failed.");
        for (var error : new RuntimeException[] {refusal, new KafkaException("an earlier request failed", refusal)}) {
            try (var producer = new MockProducer<>(false, null, new ByteArraySerializer(), new ByteArraySerializer())) {
                var sender =
                        new RecordSender(producer, new RecordRateLimiter(Double.POSITIVE_INFINITY), false, _ -> {});
                sender.send(new ProducerRecord<>("greetings", new byte[1]));
                producer.errorNext(error);
                sender.finish(Duration.ofSeconds(10));
                assertEquals(refusal, sender.refusal());
                var summary = sender.summary("greetings");
                assertTrue(summary.endsWith("1 record failed: not allowed to write to greetings"), summary);
            }
        }
    }
}
