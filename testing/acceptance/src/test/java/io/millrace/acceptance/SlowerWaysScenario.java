package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.system.LinuxFeature;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A node without features of Linux, as on macOS or in a strict container.
@Tag("full")
@Tag("disks")
class SlowerWaysScenario {

    /// More commits and fetches than a node makes before it links the system calls.
    private static final int RECORDS = 120;

    @Test
    void aNodeWorksWithoutAllOfThem(@TempDir Path folder) throws Exception {
        check(List.of(LinuxFeature.values()), folder);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("nightly")
    void aNodeWorksWithoutEach(LinuxFeature feature, @TempDir Path folder) throws Exception {
        check(List.of(feature), folder);
    }

    private static void check(List<LinuxFeature> missing, Path folder) throws Exception {
        var names = missing.stream()
                .map(feature -> feature.name().toLowerCase(Locale.ROOT))
                .toList();
        var option = "-D" + LinuxFeature.OFF_PROPERTY + "=" + String.join(",", names);
        var bootstrap = "127.0.0.1:" + Ports.free();
        var settings =
                "listeners=PLAINTEXT://%s\ncluster.listen=127.0.0.1:0\nhttp.listen=off\nlog.segment.bytes=1048576"
                        .formatted(bootstrap);
        var values = new ArrayList<String>();
        for (int run = 0; run < 2; run++) {
            try (var node = Millrace.start(folder, settings, option)) {
                write(bootstrap, values);
                var read = TestTopics.readAll(bootstrap, "events").stream()
                        .map(record -> new String(record.value(), UTF_8))
                        .toList();
                assertTrue(values.equals(read), "read %d of %d records".formatted(read.size(), values.size()));
                for (var name : names)
                    assertEquals(
                            1,
                            node.errorLines().stream()
                                    .filter(line -> line.contains("running without " + name + ":"))
                                    .count(),
                            node::transcript);
                node.kill9();
            }
        }
    }

    /// Small records go through the write-ahead log, and large records are synced in their segment.
    private static void write(String bootstrap, List<String> values) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "linger.ms", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                values.add((values.size() + " ").repeat(i % 10 == 0 ? 100_000 : 10));
                producer.send(new ProducerRecord<>("events", values.getLast())).get();
            }
        }
    }
}
