package io.millrace.acceptance;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Runs commands of Kafka's own tools, all in one process.
final class KafkaCommandRun {

    private static final SourceProgram TOOLS = SourceProgram.of("tools/KafkaCommands.java", "kafka-tools");

    /// Some commands do not end their last line.
    private static final Pattern EXIT = Pattern.compile("(.*)exit (\\d+)");

    private KafkaCommandRun() {}

    /// What a command printed, on either stream.
    record Outcome(int exitCode, List<String> lines) {}

    /// Runs each command on the cluster.
    ///
    /// @param commands the class below `org.apache.kafka.tools`, or in `kafka.admin`, and its arguments
    static List<Outcome> run(String bootstrap, List<String> commands) {
        var arguments = new ArrayList<String>();
        for (var command : commands) {
            var words = command.split(" ", 2);
            arguments.add(words[0] + " --bootstrap-server " + bootstrap + (words.length == 1 ? "" : " " + words[1]));
        }
        return run(arguments, Map.of());
    }

    /// The same for commands with the address of their cluster.
    ///
    /// @param environment variables of the process
    static List<Outcome> run(List<String> commands, Map<String, String> environment) {
        var outcomes = new ArrayList<Outcome>();
        try (var tools = TOOLS.start(commands, environment)) {
            var lines = new ArrayList<String>();
            for (var line : tools.awaitSuccess().lines()) {
                var exit = EXIT.matcher(line);
                if (!exit.matches()) {
                    lines.add(line);
                    continue;
                }
                if (!exit.group(1).isEmpty()) lines.add(exit.group(1));
                outcomes.add(new Outcome(Integer.parseInt(exit.group(2)), List.copyOf(lines)));
                lines.clear();
            }
            if (outcomes.size() != commands.size() || !lines.isEmpty())
                throw new AssertionError("unexpected output:\n" + tools.transcript());
        }
        return outcomes;
    }
}
