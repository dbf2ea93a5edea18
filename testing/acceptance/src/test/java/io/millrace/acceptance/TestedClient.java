package io.millrace.acceptance;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// A client of [ClientsScenario].
///
/// @param codecs  the codecs with which it produces
/// @param program installs the client if necessary, and starts its program with the given arguments
record TestedClient(
        String name, boolean hasTransactions, List<String> codecs, Function<List<String>, ChildProcess> program) {

    private static final List<String> ALL = List.of("none", "gzip", "snappy", "lz4", "zstd");

    static List<TestedClient> all() {
        return List.of(
                new TestedClient("kafka-clients 2.1", true, ALL, arguments -> java(JavaClient.V2_1, arguments)),
                new TestedClient("kafka-clients 2.8", true, ALL, arguments -> java(JavaClient.V2_8, arguments)),
                new TestedClient("kafka-clients 3.9", true, ALL, arguments -> java(JavaClient.V3_9, arguments)),
                new TestedClient("kafka-clients 4.4", true, ALL, arguments -> java(JavaClient.V4_4, arguments)),
                new TestedClient("librdkafka of Debian", true, ALL, TestedClient::librdkafka),
                new TestedClient("librdkafka 2.16", true, ALL, arguments -> librdkafka("1.11.1", arguments)),
                // With its most used codec package. Those for lz4 and zstd are native.
                new TestedClient("KafkaJS", true, List.of("none", "gzip", "snappy"), TestedClient::kafkaJs),
                new TestedClient("kafka-python", false, ALL, TestedClient::kafkaPython),
                // Debian's version sends zstd with a Produce version for which Apache Kafka refuses it, too.
                new TestedClient("Sarama", false, List.of("none", "gzip", "snappy", "lz4"), TestedClient::sarama));
    }

    /// Each takes a minute to compile.
    static List<TestedClient> earlierLibrdkafkas() {
        return List.of(
                new TestedClient("librdkafka 2.14", true, ALL, arguments -> librdkafka("1.9.1", arguments)),
                new TestedClient("librdkafka 2.15", true, ALL, arguments -> librdkafka("1.10.1", arguments)));
    }

    /// Runs its program, which must succeed.
    ChildProcess run(String... arguments) {
        try (var process = program.apply(List.of(arguments))) {
            return process.awaitSuccess();
        }
    }

    @Override
    public String toString() {
        return name;
    }

    private static ChildProcess java(JavaClient release, List<String> arguments) {
        return release.start("ContractProgram", arguments);
    }

    private static ChildProcess librdkafka(List<String> arguments) {
        return ClientPrograms.librdkafka("librdkafka_client.py", arguments);
    }

    private static ChildProcess librdkafka(String npmVersion, List<String> arguments) {
        return ClientPrograms.librdkafka(npmVersion, "librdkafka_client.py", arguments);
    }

    private static ChildProcess kafkaPython(List<String> arguments) {
        return ClientPrograms.python("kafka, lz4, snappy, zstandard", "kafka_python_client.py", arguments);
    }

    private static ChildProcess kafkaJs(List<String> arguments) {
        return ClientPrograms.node("client.js", arguments, Map.of("KAFKAJS_NO_PARTITIONER_WARNING", "1"));
    }

    private static ChildProcess sarama(List<String> arguments) {
        return ClientPrograms.go("sarama_client", arguments);
    }
}
