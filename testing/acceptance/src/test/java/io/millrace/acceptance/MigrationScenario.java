package io.millrace.acceptance;

import static io.millrace.acceptance.LinkOperator.assertEachOnce;
import static io.millrace.acceptance.LinkOperator.assertShows;
import static io.millrace.acceptance.RunningClient.awaitProgress;
import static io.millrace.acceptance.RunningClient.valuesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Follows `docs/migrate/migrating.md` from Apache Kafka to Millrace, while applications of each kind run. The
/// commands are those of the page; only the address of Kafka is replaced.
@MillraceOnly("Kafka has no links")
@Tag("full")
@Tag("links")
@Weight(3)
class MigrationScenario {

    private static final Path PAGE = Path.of("..", "..", "docs", "migrate", "migrating.md");
    private static final String PROGRAM = "millrace ";
    private static final String ORDERS = "orders";
    private static final String PAYMENTS = "payments";
    private static final String LINES = "lines";

    @AutoClose
    private final BrokerProcess kafka = ApacheKafka.start(BrokerSetup.Detour.NONE);

    private final ClientAccess toKafka = ClientAccess.plaintext(kafka.bootstrap());
    private final LinkOperator atKafka = new LinkOperator(kafka.bootstrap());
    private final Path directory = kafka.setup().home();
    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final List<AutoCloseable> applications = new ArrayList<>();
    private final Deque<String> steps = new ArrayDeque<>();

    /// Are added to the commands of the page.
    private String connectionOptions = "";

    @BeforeEach
    void prepare() throws IOException {
        for (var section : Files.readString(PAGE).split("\n## ", -1))
            if (Character.isDigit(section.charAt(0))) steps.add(section);
        for (var topic : List.of(ORDERS, PAYMENTS, StreamsScenario.COUNTS))
            atKafka.run("topic create " + topic + " --partitions 2");
    }

    @AfterEach
    void stopApplications() throws Exception {
        for (var application : applications.reversed()) application.close();
    }

    @Test
    void noRecordIsLostOrDoubledAndAForgottenProducerIsReported() throws Throwable {
        nodes.add(running(BrokerProcess.start(Map.of())));
        followTheGuide(ClientAccess.plaintext(nodes.getFirst().bootstrap()), 5, () -> {});
    }

    @Test
    @Tag("nightly")
    void withThreeNodesAndTlsConnectWritesEachLineOnceToo() throws Throwable {
        var oldWorker = running(new ConnectWorker(toKafka, directory));
        var toMillrace = startThreeNodesWithTls();
        var file = directory.resolve("lines.txt");
        var writer = running(RunningClient.fileWriter(file));
        atKafka.run("topic create " + LINES + " --partitions 1");
        oldWorker.createFileSource(file, LINES);

        followTheGuide(toMillrace, 9, () -> {
            var newWorker = running(new ConnectWorker(toMillrace, directory));
            newWorker.awaitJoining();
            atMillrace().awaitOutput("link status old", "group " + ConnectWorker.GROUP + " waits");
            assertFalse(newWorker.hasJoined(), "the group still has a worker at Kafka");
            oldWorker.stop();
            newWorker.awaitTask();
            assertTrue(newWorker.hasJoined());
        });

        awaitProgress(writer);
        writer.stop();
        atMillrace().awaitValues(LINES, valuesOf(writer));
    }

    /// Each node also has a listener without TLS, on which the test checks the results.
    private ClientAccess startThreeNodesWithTls() throws Exception {
        var key = SecureBroker.createServerCertificate(CertificateAuthority.ofCluster("migration"), directory);
        var settings = Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,DETOUR:SSL",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                key.toString());
        while (nodes.size() < 3) {
            int port = Ports.free();
            var tls = new BrokerSetup.Detour(port, port);
            nodes.add(running(
                    nodes.isEmpty()
                            ? BrokerProcess.start(settings, tls)
                            : nodes.getFirst().join(tls)));
        }
        atMillrace().run("cluster wait");
        return new ClientAccess(
                nodes.stream().map(BrokerProcess::detourBootstrap).collect(Collectors.joining(",")),
                Map.of(
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        directory.resolve("ca.pem").toString()));
    }

    /// @param moveOthers moves further applications in step 4
    private void followTheGuide(ClientAccess toMillrace, int topicCount, Executable moveOthers) throws Throwable {
        var client = Files.write(directory.resolve("client.properties"), toMillrace.securityLines());
        connectionOptions = " --bootstrap-server %s --command-config %s".formatted(toMillrace.bootstrap(), client);

        var oldCounter = countWords(toKafka);
        var oldShop = running(RunningClient.producer(toKafka, ORDERS, "old", 2));
        var oldBank = running(RunningClient.transactionalProducer(toKafka, PAYMENTS, "oldbank"));
        var oldReader = running(RunningClient.consumer(toKafka, "billing", ORDERS, PAYMENTS));
        awaitProgress(oldShop, oldBank, oldReader);
        oldCounter.awaitLine("counted");

        assertShows(step("See what will move"), ORDERS, "-changelog", "billing", "users");
        assertEquals("", atMillrace().run("link list"));
        step("Copy");
        atMillrace().awaitOutput("link status old", ORDERS, PAYMENTS, "-changelog", "lag       0 records");
        step("Forward writes");

        step("Move producers and consumers");
        var newReader = running(RunningClient.consumer(toMillrace, "billing", ORDERS, PAYMENTS));
        var newShop = running(RunningClient.producer(toMillrace, ORDERS, "new", 2));
        newShop.awaitCount(40);
        oldShop.stop();
        assertEquals(List.of(), valuesOf(newReader), "the group still has a member at Kafka");
        assertTrue(atKafka.values(ORDERS).contains("new-0"));
        oldReader.stop();
        moveOthers.execute();
        awaitProgress(newShop, oldBank, newReader);
        assertShows(step("Compare"), " 0 differences");

        oldBank.stop();
        oldCounter.terminate();
        oldCounter.awaitExit(Await.DEFAULT_TIMEOUT);
        assertShows(step("Promote"), "promoted " + topicCount + " topics");
        var newCounter = countWords(toMillrace);
        var newBank = running(RunningClient.transactionalProducer(toMillrace, PAYMENTS, "newbank"));
        awaitProgress(newShop, newBank, newReader);
        newShop.stop();
        newBank.stop();

        var written = valuesOf(oldShop, newShop, oldBank, newBank);
        newReader.awaitCount(written.size() - valuesOf(oldReader).size());
        newReader.stop();
        assertEachOnce(written, valuesOf(oldReader, newReader));
        assertMoved(ORDERS, valuesOf(oldShop, newShop));
        assertMoved(PAYMENTS, valuesOf(oldBank, newBank));
        newCounter.awaitLine("counted");
        assertEachWordIsCountedOnce(valuesOf(oldShop, newShop));
        aForgottenProducerIsReported();

        var refused = atMillrace().type("link delete old --yes" + connectionOptions);
        assertEquals(
                List.of("loss: link old: 1 record is not copied"),
                refused.exits(2)
                        .err()
                        .lines()
                        .filter(line -> line.startsWith("loss") && line.contains("not copied"))
                        .toList());
        step("Delete the link", " --allow-loss");
        assertEachOnce(valuesOf(oldShop, newShop), atMillrace().values(ORDERS));
        assertEquals(List.of(), List.copyOf(steps));
    }

    private void assertMoved(String topic, List<String> written) {
        assertEachOnce(written, atMillrace().values(topic));
        assertTrue(atMillrace().records(topic).containsAll(atKafka.records(topic)), "the same offsets and timestamps");
    }

    private void aForgottenProducerIsReported() {
        var before = atMillrace().run("link status old");
        assertFalse(warnsOfOrders(before), before);
        assertFalse(before.contains("group delete"), "Streams is still a member at Kafka, but has moved: " + before);

        atKafka.produce(ORDERS, "forgotten").exits(0);

        Await.until(
                "the stray record in the metrics",
                LinkOperator.TIMEOUT,
                () -> metrics().contains("millrace_link_stray_records{link=\"old\"} 1"));
        var status = step("Look for forgotten producers");
        assertTrue(warnsOfOrders(status), status);
    }

    private String metrics() throws Exception {
        var all = new StringBuilder();
        for (var node : nodes)
            all.append(SchemaRequests.get(node.httpUri("/metrics")).body());
        return all.toString();
    }

    private static boolean warnsOfOrders(String status) {
        return status.lines().anyMatch(line -> line.startsWith("warning") && line.contains(ORDERS));
    }

    private void assertEachWordIsCountedOnce(List<String> orders) {
        var expected = new TreeMap<String, List<Long>>();
        for (var order : orders) {
            for (var word : order.split("-", -1)) {
                var counts = expected.computeIfAbsent(word, _ -> new ArrayList<>());
                counts.add(counts.size() + 1L);
            }
        }
        Await.until(
                "all counts",
                LinkOperator.TIMEOUT,
                () -> atMillrace().values(StreamsScenario.COUNTS).size() >= 2 * orders.size());
        assertEquals(expected, StreamsScenario.counts(atMillrace().bootstrap()));
    }

    /// Runs the commands of the next step of the page, and returns their output.
    private String step(String title) {
        return step(title, "");
    }

    private String step(String title, String moreOptions) {
        var lines = steps.remove().lines().toList();
        assertShows(lines.getFirst(), title);
        var output = new StringBuilder();
        for (var line : lines)
            if (line.startsWith(PROGRAM))
                output.append(atMillrace()
                        .run(line.substring(PROGRAM.length()).replace("kafka1:9092", kafka.bootstrap())
                                + moreOptions
                                + connectionOptions));
        System.out.println(title + ":\n" + output);
        return output.toString();
    }

    private ChildProcess countWords(ClientAccess cluster) {
        var state = directory.resolve("streams").toString();
        var arguments = new ArrayList<>(List.of(cluster.bootstrap(), ORDERS, StreamsScenario.COUNTS, state));
        arguments.addAll(cluster.securityLines());
        return running(StreamsScenario.WORD_COUNT.start(arguments, Map.of()));
    }

    private LinkOperator atMillrace() {
        return new LinkOperator(nodes.getFirst().bootstrap());
    }

    private <A extends AutoCloseable> A running(A application) {
        applications.add(application);
        return application;
    }
}
