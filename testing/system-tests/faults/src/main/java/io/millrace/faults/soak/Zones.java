package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import io.millrace.faults.ConditionWait;
import io.millrace.faults.PeriodicThread;
import io.millrace.faults.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/// Takes each rack from a cluster in turn, by a kill and silently, while clients in two languages write and read.
final class Zones {

    /// The rack of each node, in the order in which they join. The first five nodes are in only two racks.
    private static final String RACKS = "aaabbcc";

    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration OUTAGE = Duration.ofSeconds(20);
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final long WRITE_INTERVAL_MS = 100;

    /// As the manual recommends. With its defaults, the client alone waits 30 s for a silent node.
    private static final Map<String, Object> SHORT_TIMEOUTS = Map.of(
            "request.timeout.ms", 2_000,
            "socket.connection.setup.timeout.ms", 2_000L,
            "socket.connection.setup.timeout.max.ms", 2_000L,
            "reconnect.backoff.ms", 1_000L);

    private final Findings findings = new Findings(System.nanoTime());
    private final WriteLatency javaWaits = new WriteLatency();
    private final WriteLatency librdkafkaWaits = new WriteLatency();
    private final List<SoakNode> nodes = new ArrayList<>();
    private final String password = UUID.randomUUID().toString();
    private final Path home;
    private final Path out;
    private final SickNodeScript script;

    private Zones(Path home, Path out, Path scripts) {
        this.home = home;
        this.out = out;
        this.script = new SickNodeScript(scripts.resolve("sick-node"), out.resolve("data"));
    }

    /// The arguments are the distribution, the directory for results, and the directory of the scripts.
    static void main(String[] args) throws Exception {
        Shell.killChildrenAtExit();
        var zones = new Zones(Path.of(args[0]), Path.of(args[1]), Path.of(args[2]));
        zones.startCluster();
        System.exit(zones.run() ? 0 : 1);
    }

    /// The topics are created before the other racks have joined.
    private void startCluster() throws Exception {
        script.run("create", numbers().mapToObj(Zones::port).toArray(Integer[]::new));
        for (int number : numbers().toArray()) {
            var settings = "broker.rack=" + RACKS.charAt(number - 1);
            nodes.add(new SoakNode(
                    out, "node" + number, port(number), settings, script.data(number), script.command("run", number)));
        }
        var first = nodes.getFirst();
        first.start(home, List.of());
        var passwordFile = Files.writeString(out.resolve("password"), password);
        first.run(home, "user create soak --prefix soak. --password-file", passwordFile.toString());
        for (var topic : List.of("soak.java", "soak.librdkafka"))
            first.run(home, "topic create --partitions 7 " + topic);
        for (var node : nodes.subList(1, nodes.size())) node.start(home, first.invitation());
    }

    private boolean run() throws Exception {
        var clients = new SoakClients(nodes, "soak", password);
        var readers = new Readers(clients, findings, 500);
        var ofJava = readers.ledger("soak.java", true);
        var ofLibrdkafka = readers.ledger("soak.librdkafka", true);
        readers.readInGroup(ofJava, "consumer");
        var java = new RecordWriter(clients, SHORT_TIMEOUTS, javaWaits, findings);
        var librdkafka = new LibrdkafkaClients(
                script.script().resolveSibling("librdkafka-clients.py"),
                nodes,
                ofLibrdkafka,
                librdkafkaWaits,
                findings);
        var writer = new PeriodicThread("writer", findings, () -> {
            java.send(ofJava, ofJava::record, System.nanoTime());
            librdkafka.send();
            return WRITE_INTERVAL_MS;
        });
        for (boolean isSilent : List.of(true, false)) for (char rack = 'a'; rack <= 'c'; rack++) lose(rack, isSilent);
        writer.stop();
        java.close();
        librdkafka.flush();
        for (var ledger : List.of(ofJava, ofLibrdkafka)) readers.readFromStart(ledger);
        readers.finish().forEach(System.out::println);
        findings.lines().forEach(System.out::println);
        System.out.println(findings.isEmpty() ? "passed" : "FAILED");
        return findings.isEmpty();
    }

    private void lose(char rack, boolean isSilent) throws Exception {
        Thread.sleep(WARM_UP);
        if (!ConditionWait.until(Duration.ofMinutes(3), this::saysItSurvives))
            throw new IOException("the cluster does not say that it survives the loss of each rack");
        javaWaits.endInterval();
        librdkafkaWaits.endInterval();
        var victims =
                numbers().filter(number -> RACKS.charAt(number - 1) == rack).toArray();
        var title = "%tT rack %c %s".formatted(System.currentTimeMillis(), rack, isSilent ? "is silent" : "is killed");
        for (int number : victims) {
            if (isSilent) script.run("silent", number);
            else nodes.get(number - 1).stop("KILL");
        }
        Thread.sleep(OUTAGE);
        checkWaits(title + ", Java", javaWaits.endInterval());
        checkWaits(title + ", librdkafka", librdkafkaWaits.endInterval());
        if (isSilent) script.run("heal");
        else for (int number : victims) nodes.get(number - 1).start(home, List.of());
    }

    private boolean saysItSurvives() throws Exception {
        return nodes.getFirst().metric("millrace_failure_domains_critical\\{.*}") == 0;
    }

    /// Writes that still wait are missing in the summary, so their number counts too.
    private void checkWaits(String title, WriteLatency.Summary writes) {
        System.out.println(title + ": " + writes.describe());
        long sent = OUTAGE.toMillis() / WRITE_INTERVAL_MS;
        if (writes.longestMs() > LIMIT.toMillis() || writes.writes() < sent * 9 / 10) findings.add(Anomaly.SLOW, title);
    }

    private static IntStream numbers() {
        return IntStream.rangeClosed(1, RACKS.length());
    }

    /// Nothing else runs in this network namespace.
    private static int port(int number) {
        return 12_000 + 10 * number;
    }
}
