package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Starts Apache Kafka: as the source of a link, or instead of Millrace, to check that the scenarios expect what
/// Kafka does. One node is broker and controller.
///
/// @param lib the directory of its jars
/// @param jvmOptions of the broker
record ApacheKafka(Path lib, List<String> jvmOptions) implements BrokerKind {

    private static final String CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";
    private static final String LOG_SETTINGS = """
            status = warn
            appender.out.type = Console
            appender.out.name = OUT
            appender.out.setup.type = PatternLayout
            appender.out.setup.pattern = [%d] %p %m (%c)%n
            rootLogger.level = warn
            rootLogger.appenderRef.out.ref = OUT
            """;

    ApacheKafka(Path lib) {
        this(lib, List.of());
    }

    /// Starts the release that the build has fetched.
    static BrokerProcess start(BrokerSetup.Detour detour) {
        return BrokerProcess.start(
                new ApacheKafka(Programs.jars("kafka-broker")),
                Map.of("transaction.state.log.num.partitions", "2"),
                detour);
    }

    @Override
    public void prepare(BrokerSetup setup) {
        try {
            Files.createDirectories(setup.home());
            Files.writeString(setup.home().resolve("log4j2.properties"), LOG_SETTINGS);
            Files.writeString(setup.home().resolve("server.properties"), properties(setup));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var command = javaCommand(setup, List.of());
        command.addAll(List.of("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", settingsFile(setup)));
        try (var format = ChildProcess.start("kafka format", setup.home(), command)) {
            format.awaitSuccess();
        }
    }

    @Override
    public List<String> command(BrokerSetup setup) {
        var command = javaCommand(setup, List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"));
        command.addAll(List.of("kafka.Kafka", settingsFile(setup)));
        return command;
    }

    @Override
    public Map<String, String> environment() {
        return Map.of();
    }

    @Override
    public void awaitReady(BrokerSetup setup, ChildProcess process) {
        process.awaitLines("a ready broker", _ -> isReady(setup));
    }

    /// Whether it responds to requests and its metadata contains a broker and the controller.
    private static boolean isReady(BrokerSetup setup) {
        try (var rpc = RawConnection.connect(setup.port(), Duration.ofSeconds(5))) {
            var request = new MetadataRequestData().setAllowAutoTopicCreation(false);
            MetadataResponseData response = rpc.call(ApiKeys.METADATA, 9, request);
            return !response.brokers().isEmpty() && response.controllerId() >= 0;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static String settingsFile(BrokerSetup setup) {
        return setup.home().resolve("server.properties").toString();
    }

    private List<String> javaCommand(BrokerSetup setup, List<String> flags) {
        if (!Files.isDirectory(lib) || lib.toString().isEmpty()) {
            throw new IllegalStateException(
                    "acceptance.peer=kafka needs -Dacceptance.kafka.lib=<directory of its jars>");
        }
        var command = JavaHome.quickJava();
        command.addAll(flags);
        command.addAll(jvmOptions);
        command.add("-Dlog4j2.configurationFile=" + setup.home().resolve("log4j2.properties"));
        command.addAll(List.of("-cp", lib + "/*"));
        return command;
    }

    /// Kafka's defaults, except for what a single node needs and for delays that slow down the tests.
    private static String properties(BrokerSetup setup) {
        int controller = Ports.free();
        var all = new TreeMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@127.0.0.1:" + controller,
                "controller.listener.names", "CONTROLLER",
                "inter.broker.listener.name", "PLAINTEXT",
                "log.dirs", setup.dataDir().toString(),
                "offsets.topic.replication.factor", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1"));
        all.put("share.coordinator.state.topic.replication.factor", "1");
        all.put("share.coordinator.state.topic.min.isr", "1");
        all.put("log.segment.delete.delay.ms", "1000");
        var listeners = setup.listeners();
        all.putAll(listeners);
        all.merge("listeners", "CONTROLLER://127.0.0.1:" + controller, (ours, theirs) -> ours + "," + theirs);
        var protocols = listeners.getOrDefault("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT");
        all.put("listener.security.protocol.map", protocols + ",CONTROLLER:PLAINTEXT");
        all.putAll(setup.settings());
        return all.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
