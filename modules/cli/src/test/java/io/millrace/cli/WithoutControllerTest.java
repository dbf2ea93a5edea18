package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.records.RecordRateLimiter;
import io.millrace.cli.records.RecordSender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests commands against a broker that is up, in a cluster without a controller and without coordinators.
@Timeout(100)
class WithoutControllerTest {

    @AutoClose
    private FakeBrokerWithoutController node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBrokerWithoutController();
    }

    @Test
    void produceFailsAfterTheTimeoutWithoutAcknowledgement() {
        var run = CliRun.of("produce", "greetings", "hello", "--timeout", "500ms", "--bootstrap", node.address())
                .exits(ExitCode.UNREACHABLE);
        assertTrue(run.err().contains("within 0.5 s"), run.err());
    }

    /// Only the delivery has a short timeout: the steps before and after it must succeed on a busy machine, too.
    @Test
    void produceSaysWhyNothingWasAcknowledged(@TempDir Path dir) throws IOException {
        var file = Files.writeString(dir.resolve("client"), "request.timeout.ms=500\ndelivery.timeout.ms=600\n");
        var run = CliRun.at(node.address(), new byte[0], "produce", "greetings", "hello", "--command-config=" + file)
                .exits(ExitCode.UNREACHABLE);
        assertTrue(run.err().contains("sent 0 records to greetings"), run.err());
        assertTrue(run.err().contains("the cluster does not respond within 15 s"), run.err());
        assertTrue(run.err().contains("millrace cluster quorum"), run.err());
    }

    @Test
    void unreachableGroupsAreNotReportedAsNone() {
        var run = CliRun.of("group", "list", "--bootstrap", node.address()).exits(ExitCode.FAILED);
        assertTrue(run.err().contains("1 of 1 partition of __consumer_offsets without a leader"), run.err());
        assertFalse(run.err().contains("no groups yet"), run.err());
    }

    @Test
    void anInterruptDoesNotWaitForTheTimeout() throws InterruptedException {
        Map<String, Object> properties = Map.of("bootstrap.servers", node.address(), "enable.metrics.push", "false");
        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            var sender = new RecordSender(producer, new RecordRateLimiter(Double.POSITIVE_INFINITY), false, _ -> {});
            sender.send(new ProducerRecord<>("greetings", new byte[1]));
            var waiting = Thread.ofVirtual().start(() -> sender.finish(Duration.ofHours(1)));
            sender.interrupt();
            assertTrue(waiting.join(Duration.ofSeconds(30)), "finish is still waiting after the interrupt");
            assertTrue(sender.summary("greetings").contains("1 record failed: stopped"), sender.summary(""));
        }
    }
}
