package io.millrace.cli;

import io.millrace.cli.command.ExitCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Runs commands against one broker, with unique names for topics and groups.
final class CommandRunner {

    private final String bootstrap;
    private final String prefix = "cli-" + Uuid.randomUuid();

    /// @param bootstrap HOST:PORT of a broker that is up
    CommandRunner(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    String bootstrap() {
        return bootstrap;
    }

    /// A name with a prefix that is unique to this object.
    String name(String what) {
        return prefix + "-" + what;
    }

    CliRun run(String... words) {
        return run(new byte[0], words);
    }

    CliRun run(List<String> words) {
        return run("", words);
    }

    CliRun run(String input, List<String> words) {
        return run(input.getBytes(StandardCharsets.UTF_8), words.toArray(String[]::new));
    }

    CliRun run(byte[] input, String... words) {
        return CliRun.at(bootstrap, input, words);
    }

    /// Runs a command with `--json`, and parses its output.
    Map<?, ?> json(String... words) {
        var all = new ArrayList<>(List.of(words));
        all.add("--json");
        return JsonTree.object(run(all).exits(ExitCode.OK).out());
    }

    /// Creates a topic. Returns its name.
    String topic(String story, int partitions, String... more) {
        var words = new ArrayList<>(List.of("topic", "create", name(story), "--partitions", "" + partitions));
        words.addAll(Arrays.asList(more));
        run(words).exits(ExitCode.OK);
        return name(story);
    }

    void delete(String topic) {
        run("topic", "delete", topic, "--yes").exits(ExitCode.OK);
    }
}
