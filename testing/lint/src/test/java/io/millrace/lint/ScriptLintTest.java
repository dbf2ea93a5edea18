package io.millrace.lint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the linters for what is not Java. `.ci/install checks` installs them.
class ScriptLintTest {

    private static final Path MODULE = Sources.CHECKOUT.resolve("testing/lint");
    private static final Path CONSOLE =
            Sources.CHECKOUT.resolve("modules/http/src/main/resources/io/millrace/http/console");
    private static final Pattern SHEBANG = Pattern.compile("#!.*[/ ](ba|da)?sh\\b");
    private static final int SHEBANG_BYTES = 80;

    @Test
    @Tag("checks")
    void shellScriptsAreFreeOfWarnings() throws Exception {
        assertEquals("", shellCheck(Sources.checked()));
    }

    @Test
    @Tag("checks")
    void theConsoleIsFreeOfWarnings() throws Exception {
        var files = Sources.withSuffix(".js", Sources.checked()).stream()
                .filter(file -> file.startsWith(CONSOLE))
                .toList();
        assertTrue(Sources.ONLY_CHANGED || files.size() > 40, "found only " + files);
        assertEquals("", esLint(CONSOLE, files));
    }

    @Test
    @Tag("checks")
    void theWorkflowsAreFreeOfWarnings() throws Exception {
        var workflows = Sources.withSuffix(".yml", Sources.checked()).stream()
                .filter(file -> file.startsWith(Sources.CHECKOUT.resolve(".github/workflows")))
                .toList();
        assertEquals("", findings(Sources.CHECKOUT, workflows, "actionlint"));
    }

    /// Otherwise a mistake in the options would let everything pass.
    @Test
    void mistakesAreFound(@TempDir Path folder) throws Exception {
        var script = Files.writeString(folder.resolve("script"), "#!/usr/bin/env bash\nrm $1\n");
        assertTrue(shellCheck(List.of(script)).contains("SC2086"));
        var page = Files.writeString(folder.resolve("page.js"), "document.title = titel;\n");
        assertTrue(esLint(folder, List.of(page)).contains("'titel' is not defined"));
    }

    private static String shellCheck(List<Path> files) throws IOException, InterruptedException {
        var scripts = new ArrayList<Path>();
        for (var file : files) if (isShellScript(file)) scripts.add(file);
        var known = new HashMap<String, Integer>();
        for (var line : Files.readAllLines(MODULE.resolve("shellcheck-known.txt"))) {
            var fields = line.split(" ", 2);
            if (!line.startsWith("#")) known.put(fields[1], Integer.parseInt(fields[0]));
        }
        var output = findings(Sources.CHECKOUT, scripts, "shellcheck", "--format=gcc", "-x", "--source-path=SCRIPTDIR");
        var added = new StringBuilder();
        for (var finding : output.lines().toList()) {
            var fileAndCode = finding.replaceFirst(":.*\\[(SC\\d+)]$", " $1");
            if (known.merge(fileAndCode, -1, Integer::sum) < 0)
                added.append(finding).append('\n');
        }
        return added.toString();
    }

    private static boolean isShellScript(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            var start = new String(in.readNBytes(SHEBANG_BYTES), StandardCharsets.ISO_8859_1);
            return file.toString().endsWith(".sh") || SHEBANG.matcher(start).lookingAt();
        }
    }

    private static String esLint(Path folder, List<Path> files) throws IOException, InterruptedException {
        return findings(
                folder,
                files,
                MODULE.resolve("node_modules/.bin/eslint").toString(),
                "--max-warnings=0",
                "--config=" + MODULE.resolve("eslint.config.mjs"));
    }

    /// Empty if the linter accepts the files.
    private static String findings(Path directory, List<Path> files, String... linter)
            throws IOException, InterruptedException {
        if (files.isEmpty()) return "";
        var command = new ArrayList<>(List.of(linter));
        files.forEach(file -> command.add(directory.relativize(file).toString()));
        var run = Program.run(directory, command);
        if (run.exitCode() == 0) return "";
        return run.output().isBlank() ? linter[0] + " exits with " + run.exitCode() : run.output();
    }
}
