package io.millrace.acceptance;

import static io.millrace.acceptance.Millrace.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A link into a cluster of an earlier release, which has counted producer ids from 0 as Kafka does.
@Tag("full")
@Tag("links")
@MillraceOnly("Kafka has no links")
class UpgradedLinkScenario {

    @Test
    void aLocalProducerIsNotTakenForTheProducerWithItsIdAtTheSource() throws IOException {
        var data = Path.of("src/test/resources/released/9677a8e/stopped.tar.gz").toAbsolutePath();
        try (var source = BrokerProcess.start(Map.of());
                var upgraded = BrokerProcess.startWithData(data, Map.of())) {
            var topic = TestTopics.create(source, "shared-ids", 1);
            assertEquals(Errors.NONE, writeAsProducer0(source, topic, "at the source"));
            run(upgraded.bootstrap(), "cluster", "upgrade");
            run(upgraded.bootstrap(), "link", "create", "l", "--from", source.bootstrap(), "--topics", topic);
            run(upgraded.bootstrap(), "link", "forward", "l");
            Await.until(
                    "the forwarding is refused",
                    () -> writeAsProducer0(upgraded, topic, "forwarded") == Errors.POLICY_VIOLATION);

            run(upgraded.bootstrap(), "link", "promote", "l", "--yes");
            upgraded.kill9();
            upgraded.restart();
            Await.until("the topic is writable", () -> writeAsProducer0(upgraded, topic, "here") == Errors.NONE);

            assertEquals(List.of("at the source", "here"), run(upgraded.bootstrap(), "consume", topic));
        }
    }

    private static Errors writeAsProducer0(BrokerProcess broker, String topic, String value) {
        var batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                0,
                (short) 0,
                0,
                new SimpleRecord(System.currentTimeMillis(), value.getBytes(StandardCharsets.UTF_8)));
        try (var connection = RawConnection.connect(broker)) {
            return Errors.forCode(
                    BatchRequests.send(connection, topic, 0, batch).errorCode());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
