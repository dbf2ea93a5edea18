package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator records a running node, as docs/operate/latency.md describes.
@Tag("full")
@Tag("disks")
@MillraceOnly("Kafka has no events of its own")
class FlightRecorderScenario {
    private static final List<String> EVENTS =
            List.of("millrace.BackgroundWrite", "millrace.Commit", "millrace.LoopIteration", "millrace.Produce");

    @Test
    void eventsAreLoadedAndRecordedOnlyOnRequest(@TempDir Path dir) {
        try (var node = BrokerProcess.start(Map.of())) {
            node.run("topic", "create", "orders", "--partitions", "1");
            node.run("produce", "orders", "first");
            assertFalse(node.jcmd("VM.class_hierarchy").contains("MetadataRepository"));

            node.jcmd("JFR.start name=test settings=none "
                    + EVENTS.stream()
                            .map(name -> "+%s#enabled=true +%s#threshold=0ms".formatted(name, name))
                            .collect(Collectors.joining(" ")));
            node.run("produce", "orders", "x".repeat(100_000), "y".repeat(100_000), "z".repeat(100_000));

            var file = dir.resolve("node.jfr");
            Await.until("all events", () -> {
                node.jcmd("JFR.dump name=test filename=" + file);
                return namesIn(file).containsAll(EVENTS);
            });
        }
    }

    private static List<String> namesIn(Path recording) {
        try {
            return RecordingFile.readAllEvents(recording).stream()
                    .map(event -> event.getEventType().getName())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
