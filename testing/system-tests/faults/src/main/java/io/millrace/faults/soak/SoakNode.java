package io.millrace.faults.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.faults.ConditionWait;
import io.millrace.faults.Shell;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A node's process and files. It has four ports: for clients, other nodes, administrators and HTTP.
final class SoakNode {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern CONTROLLER_TERM = Pattern.compile("became the controller in term (\\d+)");

    private final String name;
    private final int port;
    private final Path data;
    private final Path config;
    private final Path log;
    private final List<String> commandPrefix;
    private @Nullable Process process;
    private int polledLogChars;

    SoakNode(Path out, String name, int port, String settings) throws IOException {
        this(out, name, port, settings, out.resolve("data").resolve(name), List.of());
    }

    SoakNode(Path out, String name, int port, String settings, Path data, List<String> commandPrefix)
            throws IOException {
        this.name = name;
        this.port = port;
        this.data = data;
        this.commandPrefix = commandPrefix;
        log = out.resolve(name + ".log");
        var own = """
            listeners=SASL_SSL://%s,PLAINTEXT://%s
            cluster.listen=%s
            http.listen=%s
            log.dirs=%s
            ssl.keystore.type=PEM
            ssl.keystore.location=%<s/server.pem
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            auto.create.topics.enable=false
            """.formatted(clientAddress(), adminAddress(), address(1), address(3), data);
        config = Files.writeString(out.resolve(name + ".properties"), own + settings);
    }

    /// Starts the release in `home`, and waits until the node is ready.
    void start(Path home, List<String> options) throws Exception {
        var command = new ArrayList<>(commandPrefix);
        command.addAll(List.of(home.resolve("bin/millrace").toString(), "start", "--config=" + config));
        command.addAll(options);
        var started = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        process = started;
        if (!ConditionWait.until(TIMEOUT, () -> !started.isAlive() || isReady()) || !started.isAlive())
            throw new IOException(name + " has not started; see " + log);
    }

    private boolean isReady() {
        try {
            return !get("/health/ready").isEmpty();
        } catch (IOException _) {
            return false;
        }
    }

    /// Sends a signal, such as `TERM`, and waits until the process has ended.
    void stop(String signal) throws Exception {
        Shell.run("kill", "-" + signal, Long.toString(pid()));
        if (!Objects.requireNonNull(process).waitFor(TIMEOUT)) throw new IOException(name + " does not stop");
    }

    void deleteData() throws Exception {
        Shell.run("rm", "-r", data.toString());
    }

    /// Runs a command of the command line in `home` as an administrator.
    void run(Path home, String command, String... paths) throws Exception {
        var words = new ArrayList<>(
                List.of("timeout", "5m", home.resolve("bin/millrace").toString()));
        words.addAll(List.of(command.split(" ", -1)));
        words.addAll(List.of(paths));
        words.add("--bootstrap=" + adminAddress());
        Shell.run(words);
    }

    /// Measures the node after a full garbage collection.
    void sample(Trends trends) throws Exception {
        Shell.run(System.getProperty("java.home") + "/bin/jcmd", Long.toString(pid()), "GC.run");
        var metrics = get("/metrics");
        var status = Files.readString(Path.of("/proc/" + pid() + "/status"));
        trends.add(Trends.Measure.HEAP, name, sum(metrics, "jvm_memory_pool_collection_used_bytes\\{.*}") / 1e6);
        trends.add(Trends.Measure.RESIDENT, name, sum(metrics, "process_resident_memory_bytes") / 1e6);
        trends.add(Trends.Measure.DESCRIPTORS, name, sum(metrics, "process_open_fds"));
        trends.add(Trends.Measure.THREADS, name, sum(status, "Threads:"));
        trends.add(Trends.Measure.DISK, name, DiskUsage.megabytes(data));
        trends.add(Trends.Measure.SERIES, name, (double)
                metrics.lines().filter(line -> !line.startsWith("#")).count());
    }

    /// The sum of the metrics whose names and labels match a pattern.
    double metric(String pattern) throws IOException {
        return sum(get("/metrics"), pattern);
    }

    /// The sum of the numbers in the lines that begin with a pattern.
    private double sum(String text, String pattern) throws IOException {
        return Pattern.compile("(?m)^" + pattern + "\\s(\\S+)")
                .matcher(text)
                .results()
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .reduce(Double::sum)
                .orElseThrow(() -> new IOException(name + " does not report " + pattern));
    }

    private String get(String path) throws IOException {
        var connection = URI.create("http://" + address(3) + path).toURL().openConnection();
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        try (var body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    /// The latest term in which this node was the controller, or -1.
    long controllerTerm() throws IOException {
        return CONTROLLER_TERM
                .matcher(readLog())
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .max()
                .orElse(-1);
    }

    /// The lines that were logged since the last call.
    String pollLog() throws IOException {
        var lines = peekLog();
        polledLogChars += lines.length();
        return lines;
    }

    String peekLog() throws IOException {
        return readLog().substring(polledLogChars);
    }

    /// Without a line that is still being written.
    private String readLog() throws IOException {
        var text = new String(Files.readAllBytes(log), UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    /// The options with which a new node joins the cluster of this node.
    List<String> invitation() throws IOException {
        return List.of(
                "--join",
                address(1),
                "--token",
                Files.readAllLines(data.resolve("cluster.key")).getFirst());
    }

    String id() throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(Files.readString(data.resolve("meta.properties"))));
        return properties.getProperty("node.id");
    }

    /// The certificate of the cluster's authority, which ends the node's chain.
    String authority() throws IOException {
        var chain = Files.readString(data.resolve("server.pem"));
        return chain.substring(chain.lastIndexOf("-----BEGIN CERTIFICATE"));
    }

    long pid() {
        return Objects.requireNonNull(process).pid();
    }

    boolean isAlive() {
        return Objects.requireNonNull(process).isAlive();
    }

    String name() {
        return name;
    }

    Path data() {
        return data;
    }

    String clientAddress() {
        return address(0);
    }

    String adminAddress() {
        return address(2);
    }

    private String address(int index) {
        return "127.0.0.1:" + (port + index);
    }
}
