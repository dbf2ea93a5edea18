package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs `kcat`, the command line client of librdkafka.
final class Kcat {

    private Kcat() {}

    static ChildProcess start(BrokerProcess broker, List<String> arguments) {
        return start(broker.bootstrap(), arguments);
    }

    static ChildProcess start(String bootstrap, List<String> arguments) {
        var program = Programs.find("kcat", "kcat");
        var command = new ArrayList<>(List.of(program, "-b", bootstrap));
        command.addAll(arguments);
        return ChildProcess.start("kcat " + String.join(" ", arguments), Path.of("."), command);
    }

    /// Runs kcat, which must succeed, and returns the lines of its output.
    static List<String> run(BrokerProcess broker, String... arguments) {
        try (var kcat = start(broker, List.of(arguments))) {
            return kcat.awaitSuccess().lines();
        }
    }
}
