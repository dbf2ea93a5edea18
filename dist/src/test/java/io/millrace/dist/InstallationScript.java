package io.millrace.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs the scripts in `src/test` that install the product as people do. Most have a network and a root
/// directory of their own, which only root can create.
final class InstallationScript {

    private static final String PYTHON = "/usr/bin/python3";

    private InstallationScript() {}

    /// Fails where the scripts cannot run.
    static void assertPossible() throws IOException, InterruptedException {
        assertTrue(
                succeeds("unshare", "--mount", "--net", "--pid", "--fork", "true"),
                "this user may not create namespaces: run the test as root, outside of a container");
    }

    /// Fails without Python's module `yaml`.
    static void assertYaml() throws IOException, InterruptedException {
        assertTrue(succeeds(PYTHON, "-c", "import yaml"), "install python3-yaml");
    }

    static boolean succeeds(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    /// Runs a script; its output says what is wrong.
    ///
    /// @param script such as `sh/archive`
    static void run(String script, Path... files) throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        if (script.endsWith(".py")) command.addAll(List.of(PYTHON, "-B"));
        command.add("src/test/" + script);
        for (var file : files) command.add(file.toAbsolutePath().toString());
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertTrue(process.waitFor(1, TimeUnit.MINUTES), output);
        assertEquals(0, process.exitValue(), output);
    }
}
