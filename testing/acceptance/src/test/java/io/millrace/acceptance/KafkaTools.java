package io.millrace.acceptance;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Runs Kafka's DumpLogSegments on log directories, with the class path of Kafka's own release.
final class KafkaTools {

    private KafkaTools() {}

    /// Dumps every log and index file of these partition directories. Fails if the tool reports any error.
    ///
    /// @param decoder `--offsets-decoder` for `__consumer_offsets`, otherwise empty
    /// @return the output of the tool: a line for each batch and record
    static List<String> dump(List<Path> partitionFolders, String decoder) {
        var files = new ArrayList<Path>();
        for (var directory : partitionFolders) {
            for (var ending : List.of(".log", ".index", ".timeindex"))
                files.addAll(TempDirectories.find(directory, ending));
        }
        var command = JavaHome.quickJava("-Xmx256m", "-cp", jars() + "/*");
        command.addAll(List.of("org.apache.kafka.tools.DumpLogSegments", "--deep-iteration", "--print-data-log"));
        if (!decoder.isEmpty()) command.add(decoder);
        command.add("--files");
        command.add(files.stream().map(Path::toString).collect(Collectors.joining(",")));
        try (var dump = ChildProcess.start("DumpLogSegments", partitionFolders.getFirst(), command)) {
            dump.awaitSuccess();
            var errors = dump.lines().stream().filter(KafkaTools::isError).toList();
            if (!errors.isEmpty() || dump.lines().isEmpty()) {
                throw new AssertionError("DumpLogSegments reports errors: " + errors + "\n" + dump.transcript());
            }
            return dump.lines();
        }
    }

    private static boolean isError(String line) {
        return line.contains("isvalid: false")
                || line.contains("ismatch")
                || line.contains("orrupt")
                || line.contains("out of order")
                || line.contains("not found in log")
                || line.contains("Exception")
                || line.startsWith("Found")
                || line.startsWith("Non-consecutive")
                || line.contains("invalid bytes");
    }

    private static Path jars() {
        var jars = Path.of(System.getProperty("acceptance.target", "target"), "kafka-tools")
                .toAbsolutePath();
        if (!Files.isDirectory(jars))
            throw new IllegalStateException(jars + " does not exist: run mvn verify -Pfull to create it");
        return jars;
    }
}
