package io.millrace.acceptance;

import static io.millrace.acceptance.LinkOperator.assertEachOnce;
import static io.millrace.acceptance.LinkOperator.assertShows;
import static io.millrace.acceptance.RunningClient.awaitProgress;
import static io.millrace.acceptance.RunningClient.valuesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A migration from the oldest source, Kafka 2.1 with ZooKeeper, which has neither topic ids nor flexible
/// versions.
@MillraceOnly("Kafka has no links")
@Tag("nightly")
@Tag("links")
@Weight(2)
class OldKafkaLinkScenario {

    private static final String TOPIC = "orders";

    private final LinkOperator old = new LinkOperator("127.0.0.1:" + Ports.free());
    private final List<ChildProcess> servers = new ArrayList<>();

    @BeforeEach
    void startKafka(@TempDir Path directory) throws IOException {
        int port = Ports.free();
        start(
                directory,
                "org.apache.zookeeper.server.ZooKeeperServerMain",
                "binding to port",
                "dataDir=zookeeper",
                "admin.enableServer=false",
                "clientPortAddress=127.0.0.1",
                "clientPort=" + port);
        start(
                directory,
                "kafka.Kafka",
                "[KafkaServer id=1] started",
                "broker.id=1",
                "listeners=PLAINTEXT://" + old.bootstrap(),
                "log.dirs=kafka",
                "zookeeper.connect=127.0.0.1:" + port,
                "zookeeper.session.timeout.ms=30000",
                "num.partitions=2",
                "group.initial.rebalance.delay.ms=0",
                "offsets.topic.num.partitions=2",
                "offsets.topic.replication.factor=1",
                "transaction.state.log.num.partitions=2",
                "transaction.state.log.replication.factor=1",
                "transaction.state.log.min.isr=1");
    }

    private void start(Path directory, String mainClass, String readyText, String... settings) throws IOException {
        var file = Files.write(directory.resolve(mainClass + ".properties"), List.of(settings));
        var server = ChildProcess.start(
                mainClass,
                directory,
                List.of(
                        JavaHome.java(),
                        "-Xmx512m",
                        "-Dzookeeper.jmx.log4j.disable=true",
                        "-Dzookeeper.sasl.client=false",
                        "-cp",
                        Programs.jars("kafka-broker-2.1.1") + "/*",
                        mainClass,
                        file.toString()));
        servers.add(server);
        server.awaitLines(readyText, _ -> server.errorLines().stream().anyMatch(line -> line.contains(readyText)));
    }

    @AfterEach
    void stopKafka() {
        servers.forEach(ChildProcess::close);
    }

    @Test
    void anOldMessageFormatIsNotPlannedAsCopiedAndNewTopicsAreCreatedAtTheSource() throws Exception {
        try (var millrace = BrokerProcess.start(Map.of("auto.create.topics.enable", "true"));
                var admin = Admin.create(Map.of("bootstrap.servers", old.bootstrap()));
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", old.bootstrap(), "enable.idempotence", "false"),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(
                            new NewTopic("ancient", 1, (short) 1).configs(Map.of("message.format.version", "0.10.2"))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("ancient", "a")).get();
            var operator = new LinkOperator(millrace.bootstrap());

            assertShows(
                    operator.run("link create old --topics * --json --from " + old.bootstrap()),
                    "\"name\":\"ancient\",\"localName\":null,\"copied\":false",
                    "num.partitions=2");
            assertShows(operator.type("link check old").exits(1).out(), "message format v1");

            operator.run("link forward old");
            operator.produce("tuesday", "moved").exits(0);
            assertEquals(List.of("moved"), old.values("tuesday"));
            assertShows(operator.run("topic describe tuesday"), "message.timestamp.after.max.ms", "" + Long.MAX_VALUE);
        }
    }

    @Test
    void recordsTransactionsAndGroupsMove() {
        try (var millrace = BrokerProcess.start(Map.of());
                var transactions = RunningClient.transactionalProducer(old.bootstrap(), TOPIC, "old");
                var oldReader = RunningClient.consumer(old.bootstrap(), "billing", TOPIC)) {
            var operator = new LinkOperator(millrace.bootstrap());
            awaitProgress(transactions, oldReader);
            operator.run("link create old --topics * --from " + old.bootstrap());
            operator.awaitOutput("link status old", TOPIC, "lag       0 records");
            operator.run("link forward old");
            try (var forwarded = RunningClient.producer(millrace.bootstrap(), TOPIC, "new", 5);
                    var newReader = RunningClient.consumer(millrace.bootstrap(), "billing", TOPIC)) {
                awaitProgress(forwarded, oldReader);
                oldReader.stop();
                awaitProgress(transactions, newReader);
                transactions.stop();
                assertShows(operator.run("link verify old"), " 0 differences");
                assertShows(operator.run("link promote old --yes --json"), "\"troubles\":[]");
                awaitProgress(forwarded);
                forwarded.stop();

                var written = valuesOf(transactions, forwarded);
                newReader.awaitCount(written.size() - valuesOf(oldReader).size());
                newReader.stop();
                assertEachOnce(written, valuesOf(oldReader, newReader));
                assertEachOnce(written, operator.values(TOPIC));
                assertTrue(operator.records(TOPIC).containsAll(old.records(TOPIC)), "the same offsets and timestamps");
            }
        }
    }
}
