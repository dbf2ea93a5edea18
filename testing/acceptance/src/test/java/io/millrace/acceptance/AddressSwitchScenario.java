package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients keep running while their address is switched from Kafka to Millrace after a promotion, as by a change
/// in the DNS. A proxy stands for the name.
@MillraceOnly("Kafka has no links")
@Tag("nightly")
@Tag("links")
@Weight(2)
class AddressSwitchScenario {

    private static final String PROGRAM = "switched_client.py";

    /// @param isAdvertised whether the brokers advertise the name too; otherwise it is only the bootstrap address
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsGoOnWhereTheyWere(boolean isAdvertised) throws Exception {
        try (var name = new DelayingProxy(Duration.ZERO);
                var kafka = ApacheKafka.start(name.newDetour());
                var millrace = BrokerProcess.start(Map.of(), name.newDetour())) {
            ToIntFunction<BrokerProcess> port =
                    broker -> isAdvertised ? broker.setup().detour().port() : broker.port();
            name.forwardTo(port.applyAsInt(kafka));
            var topics = List.of("java", "librdkafka");
            for (var topic : topics) Millrace.run(kafka.bootstrap(), "topic", "create", topic, "--partitions", "1");
            var operator = new LinkOperator(millrace.bootstrap());
            operator.run("link create old --topics * --from " + kafka.bootstrap());

            writeAndReadAround(kafka.detourBootstrap(), () -> {
                operator.run("link promote old --yes");
                name.forwardTo(port.applyAsInt(millrace));
                kafka.kill9();
            });

            for (var topic : topics) assertEquals(List.of("before", "after"), operator.values(topic));
        }
    }

    private static void writeAndReadAround(String address, Runnable cutover) throws Exception {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                address,
                "group.id",
                "java",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var librdkafka = ClientPrograms.librdkafka("1.11.1", PROGRAM, List.of(address, "librdkafka"));
                var producer = RunningClient.newProducer(Map.of("bootstrap.servers", address));
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("java"));
            writeAndRead("before", producer, consumer);
            consumer.commitSync();
            librdkafka.writeLine("before");
            librdkafka.awaitLine("read");

            cutover.run();

            librdkafka.writeLine("after");
            writeAndRead("after", producer, consumer);
            Await.until("a commit as a member of the group at Millrace", () -> commits(consumer));
            librdkafka.awaitLines("the second record", lines -> lines.contains("read after"));
            assertEquals(List.of("before", "after"), librdkafka.lines("read"));
        }
    }

    private static void writeAndRead(
            String value, KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer)
            throws Exception {
        producer.send(new ProducerRecord<>("java", value)).get();
        var read = new ArrayList<String>();
        Await.until("the record " + value, LinkOperator.TIMEOUT, () -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) read.add(record.value());
            return !read.isEmpty();
        });
        assertEquals(List.of(value), read);
    }

    /// The new cluster does not know the member, so it joins again, and reads from the copied offset.
    private static boolean commits(KafkaConsumer<String, String> consumer) {
        for (var record : consumer.poll(Duration.ofMillis(200))) assertEquals("after", record.value());
        try {
            consumer.commitSync();
        } catch (CommitFailedException | RebalanceInProgressException _) {
            return false;
        }
        return consumer.committed(consumer.assignment()).values().stream().anyMatch(offset -> offset.offset() == 2);
    }
}
