package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Sends [ScriptedRequest]s to a new node that has an object store and access control.
final class ScriptedUser implements AutoCloseable {

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    private final Path scratch = TempDirectories.createTemporary("scripted-user");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<BrokerProcess> otherNodes = new ArrayList<>();
    private final List<String> earlierLog = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/json"));
    private final DeclaredInterface declared;
    private final BrokerProcess node;

    /// @param files the directory of the files that commands read
    ScriptedUser(DeclaredInterface declared, Path files) throws IOException {
        this.declared = declared;
        node = BrokerProcess.start(Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "object.store.url", "file://" + Files.createDirectory(scratch.resolve("bucket")),
                "auto.create.topics.enable", "true",
                "log.retention.check.interval.ms", "1000",
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1"));
        variables.putAll(Map.of(
                "NODE", node.bootstrap(), "DATA", "" + node.dataDir(), "FILES", "" + files, "TMP", "" + scratch));
    }

    BrokerProcess node() {
        return node;
    }

    /// What all nodes have logged.
    List<String> logs() {
        var lines = new ArrayList<>(earlierLog);
        lines.addAll(node.log());
        otherNodes.forEach(other -> lines.addAll(other.log()));
        return lines;
    }

    /// Sends a request until its reply has what the script waits for.
    ScriptedReply send(ScriptedRequest request) {
        var wanted = Pattern.compile(request.until(), Pattern.DOTALL);
        var last = new AtomicReference<>("");
        try {
            return Await.value(request.until(), Await.DEFAULT_TIMEOUT, () -> {
                var reply = sendOnce(request);
                last.set(reply.text());
                variables.putAll(reply.fields());
                return wanted.matcher(reply.text()).find() ? Optional.of(reply) : Optional.empty();
            });
        } catch (AssertionError e) {
            throw new AssertionError(request.subject() + ": " + e.getMessage() + "\n" + last, e);
        }
    }

    private ScriptedReply sendOnce(ScriptedRequest request) throws Exception {
        var words = request.words().stream().map(this::substitute).toList();
        var arguments = words.subList(1, words.size());
        return switch (words.getFirst()) {
            case "millrace" -> run(arguments);
            case "bin/millrace" -> launch(arguments);
            case ScriptedRequest.TERMINAL -> runOnTerminal(arguments.subList(1, arguments.size()));
            case "do" -> act(arguments.getFirst(), arguments.subList(1, arguments.size()));
            default -> request(substitute(request.text()).split(" ", 3));
        };
    }

    private String substitute(String text) {
        return VARIABLE.matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(TestTopics.getValue(variables, name.group(1))));
    }

    private ScriptedReply run(List<String> arguments) throws IOException {
        var run =
                CliRun.at(node.bootstrap(), new byte[0], withTimeout(arguments).toArray(String[]::new));
        return ScriptedReply.ofCommand(arguments, run.exitCode(), run.out(), run.err());
    }

    private ScriptedReply runOnTerminal(List<String> arguments) throws IOException {
        return ScriptedReply.ofTerminal(arguments, TerminalRun.at(node.bootstrap(), scratch, withTimeout(arguments)));
    }

    private List<String> withTimeout(List<String> arguments) {
        var all = new ArrayList<>(arguments);
        if (declared.hasOption(arguments, "--timeout") && !arguments.contains("--timeout"))
            all.add("--timeout=" + Await.DEFAULT_TIMEOUT.toSeconds());
        return all;
    }

    private ScriptedReply launch(List<String> arguments) throws IOException {
        var command = new ArrayList<>(arguments);
        command.addFirst(Millrace.launcher().toString());
        var environment = Map.of("MILLRACE_AOT", "off", "MILLRACE_TOKEN", variables.getOrDefault("token", ""));
        try (var process = ChildProcess.start("millrace", scratch, command, environment)) {
            int exitCode = process.awaitExit(Await.DEFAULT_TIMEOUT);
            return ScriptedReply.ofCommand(
                    arguments, exitCode, String.join("\n", process.lines()), String.join("\n", process.errorLines()));
        }
    }

    /// @param parts the method, the path, and the body if there is any
    private ScriptedReply request(String[] parts) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(node.httpUri(parts[1]))
                .timeout(Await.DEFAULT_TIMEOUT)
                .method(parts[0], parts.length == 3 ? BodyPublishers.ofString(parts[2]) : BodyPublishers.noBody());
        headers.forEach(request::header);
        return ScriptedReply.ofResponse(http.send(request.build(), BodyHandlers.ofString()));
    }

    /// Does what no command can do.
    private ScriptedReply act(String action, List<String> arguments) throws Exception {
        switch (action) {
            case "log-in" ->
                headers.put(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(arguments.getFirst().getBytes(UTF_8)));
            case "log-out" -> headers.remove("Authorization");
            case "open-transaction" -> openTransaction(arguments.getFirst(), arguments.getLast());
            case "add-static-member" -> addStaticMember(arguments.getFirst(), arguments.getLast());
            case "start-source" -> {
                otherNodes.add(BrokerProcess.start(Map.of()));
                variables.put("SOURCE", otherNodes.getLast().bootstrap());
            }
            case "await-lost-records" -> awaitLostRecords(arguments.getFirst());
            case "restart" -> {
                node.terminate();
                earlierLog.addAll(node.log());
                node.restart();
            }
            case "join-node" -> otherNodes.add(node.join());
            case "stop-other-node" -> otherNodes.getLast().terminate();
            default -> throw new IllegalArgumentException("unknown action " + action);
        }
        return ScriptedReply.done();
    }

    private void awaitLostRecords(String group) {
        var count = Pattern.compile("_deleted_unread_records\\{.*(group|queue)=\"" + group + "\".*} [1-9]");
        Await.until(
                "the lost records of " + group,
                () -> count.matcher(request(new String[] {"GET", "/metrics"}).text())
                        .find());
    }

    private void openTransaction(String id, String topic) throws Exception {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", node.bootstrap(), "transactional.id", id, "transaction.timeout.ms", "900000");
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "open")).get();
        } finally {
            producer.close(Duration.ZERO); // with more time it would abort the transaction
        }
    }

    /// A static member stays in its group when it is closed.
    private void addStaticMember(String group, String topic) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                node.bootstrap(),
                "group.id",
                group,
                "group.instance.id",
                "static",
                "session.timeout.ms",
                "1800000",
                "auto.offset.reset",
                "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Await.until(
                    "records of " + topic,
                    () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync();
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
        otherNodes.forEach(BrokerProcess::close);
        node.close();
        TempDirectories.delete(scratch);
    }
}
