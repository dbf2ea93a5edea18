package io.millrace.acceptance;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Runs one broker in a process with its own temporary directory. It can be killed and restarted on the same data.
/// [#close] kills the process and deletes the directory.
final class BrokerProcess implements AutoCloseable {

    private final BrokerSetup setup;
    private final List<String> options;
    private BrokerKind kind;
    private ChildProcess child;

    /// Starts the process, and does not wait for it.
    ///
    /// @param options      for the end of the command, at every start
    /// @param firstOptions only for this start
    private BrokerProcess(BrokerKind kind, BrokerSetup setup, List<String> options, String... firstOptions) {
        this.options = options;
        this.kind = kind;
        this.setup = setup;
        kind.prepare(setup);
        child = spawn(firstOptions);
    }

    /// Starts a broker with an empty data directory, and returns when it serves requests.
    static BrokerProcess start(Map<String, String> settings) {
        return start(settings, BrokerSetup.Detour.NONE);
    }

    static BrokerProcess start(Map<String, String> settings, BrokerSetup.Detour detour) {
        return start(BrokerKind.underTest(), settings, detour);
    }

    static BrokerProcess start(BrokerKind kind, Map<String, String> settings, BrokerSetup.Detour detour) {
        return new BrokerProcess(kind, BrokerSetup.temporary(settings, detour), List.of()).awaitReady();
    }

    /// Starts Millrace with [BrokerSetup#ACCESS_CONTROL], and does not wait for it.
    static BrokerProcess launchSecured(Map<String, String> settings, String... options) {
        var all = new HashMap<>(BrokerSetup.ACCESS_CONTROL);
        all.put("auto.create.topics.enable", "true");
        all.put("offsets.topic.num.partitions", "2");
        all.put("share.coordinator.state.topic.num.partitions", "2");
        all.put("transaction.state.log.num.partitions", "1");
        all.putAll(settings);
        int logins = Ports.free();
        return launch(
                new Millrace(), BrokerSetup.temporary(all, new BrokerSetup.Detour(logins, logins)), List.of(options));
    }

    /// Starts Millrace with a listener for other nodes, and does not wait for it.
    static BrokerProcess launch(Millrace release, BrokerSetup setup, List<String> options, String... firstOptions) {
        var all = new ArrayList<>(List.of("--cluster", setup.clusterAddress()));
        all.addAll(options);
        return new BrokerProcess(release, setup, all, firstOptions);
    }

    /// Starts Millrace with an existing data directory, which `archive` contains as `data`.
    static BrokerProcess startWithData(Path archive, Map<String, String> settings) {
        var setup = BrokerSetup.temporary(settings, BrokerSetup.Detour.NONE);
        try (var tar = ChildProcess.start("tar", setup.home(), List.of("tar", "xzf", archive.toString()))) {
            tar.awaitSuccess();
        }
        return new BrokerProcess(new Millrace(), setup, List.of()).awaitReady();
    }

    /// Starts another node of Millrace with the same settings, in the cluster of this node.
    BrokerProcess join() {
        return join(BrokerSetup.Detour.NONE);
    }

    BrokerProcess join(BrokerSetup.Detour detour) {
        return launch(new Millrace(), BrokerSetup.temporary(setup.settings(), detour), invitation())
                .awaitReady();
    }

    /// The options with which a new node joins the cluster of this node.
    List<String> invitation() {
        var printed = String.join("", run("cluster", "invite", "--json", "--data", "" + dataDir()));
        try {
            var json = new ObjectMapper().readTree(printed);
            return List.of(
                    "--join",
                    json.required("join").asText(),
                    "--token",
                    json.required("token").asText());
        } catch (IOException e) {
            throw new AssertionError(printed, e);
        }
    }

    /// Runs a command, which must succeed, and returns the lines of its output.
    List<String> run(String... arguments) {
        return Millrace.run(bootstrap(), arguments);
    }

    Admin admin() {
        return TestTopics.admin(bootstrap());
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /// The committed values of a topic.
    List<String> values(String topic) {
        return TestTopics.values(bootstrap(), topic);
    }

    String clusterAddress() {
        return setup.clusterAddress();
    }

    String bootstrap() {
        return setup.bootstrap();
    }

    int port() {
        return setup.port();
    }

    /// The address that the second listener advertises.
    String detourBootstrap() {
        return "127.0.0.1:" + setup.detour().advertisedPort();
    }

    /// A URI of the HTTP endpoint for health and metrics; Millrace only.
    URI httpUri(String path) {
        return URI.create("http://127.0.0.1:" + setup.httpPort() + path);
    }

    Path dataDir() {
        return setup.dataDir();
    }

    BrokerSetup setup() {
        return setup;
    }

    ChildProcess process() {
        return child;
    }

    /// Sends SIGKILL, so that the broker cannot flush or write anything more.
    void kill9() {
        child.kill9();
    }

    /// Sends SIGTERM, waits for the end, and returns the exit code.
    int terminate() {
        child.terminate();
        return child.awaitExit(Await.DEFAULT_TIMEOUT);
    }

    /// Starts the broker again with the same data and ports, and returns when it serves requests.
    void restart() {
        restartWithoutWaiting();
        awaitReady();
    }

    /// Starts a stopped node with another release.
    void restartAs(Millrace release) {
        kind = release;
        restart();
    }

    /// Kills the broker, and starts it again with these settings changed.
    void restartWith(Map<String, String> changed) {
        kill9();
        setup.settings().putAll(changed);
        restart();
    }

    /// Waits until the broker has logged a line that contains `text`.
    void awaitLog(String text) {
        child.awaitLines(text, _ -> child.errorLines().stream().anyMatch(line -> line.contains(text)));
    }

    /// What the broker has logged since its last start.
    List<String> log() {
        return child.errorLines();
    }

    /// Starts the broker again without waiting until it is ready.
    ///
    /// @param options only for this start
    void restartWithoutWaiting(String... options) {
        if (child.isAlive()) throw new IllegalStateException("the broker is still running");
        child = spawn(options);
    }

    /// Kills the broker, and starts it again without waiting until it is ready.
    void killAndRestart(String... options) {
        kill9();
        restartWithoutWaiting(options);
    }

    BrokerProcess awaitReady() {
        kind.awaitReady(setup, child);
        return this;
    }

    /// Sends a signal, such as STOP.
    void signal(String name) {
        var command = List.of("sh", "-c", "kill -" + name + " " + child.pid());
        try (var kill = ChildProcess.start("kill", setup.home(), command)) {
            kill.awaitSuccess();
        }
    }

    /// Replaces the data directory of the stopped broker.
    void restore(Path snapshot) {
        TempDirectories.delete(dataDir());
        TempDirectories.copy(snapshot, dataDir());
    }

    /// Resident set size in bytes.
    long residentBytes() {
        return statusKib("VmRSS") * 1024;
    }

    /// What `jcmd` prints for a command to the node's JVM.
    String jcmd(String command) {
        var jcmd = Path.of(JavaHome.java()).resolveSibling("jcmd").toString();
        try (var tool = ChildProcess.start(
                "jcmd", dataDir(), List.of(jcmd, Long.toString(process().pid()), command))) {
            return String.join("\n", tool.awaitSuccess().lines());
        }
    }

    private long statusKib(String name) {
        try (var lines = Files.lines(Path.of("/proc/" + child.pid() + "/status"))) {
            var line =
                    lines.filter(one -> one.startsWith(name + ":")).findFirst().orElseThrow();
            return Long.parseLong(line.replaceAll("[^0-9]", ""));
        } catch (IOException e) {
            throw new AssertionError("cannot read the memory of the broker\n" + child.transcript(), e);
        }
    }

    @Override
    public void close() {
        child.close();
        TempDirectories.delete(setup.home());
    }

    private ChildProcess spawn(String... moreOptions) {
        var command = new ArrayList<>(kind.command(setup));
        command.addAll(options);
        command.addAll(List.of(moreOptions));
        return ChildProcess.start("broker " + setup.port(), setup.home(), command, kind.environment());
    }
}
