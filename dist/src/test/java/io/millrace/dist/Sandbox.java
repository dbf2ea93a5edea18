package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A machine of a few folders for one run of the launcher: only the JDKs and the `java` on the PATH that a test
/// puts there. Its JDKs print what they were asked instead of doing it.
final class Sandbox {

    /// What the launcher needs of a system.
    static final List<String> TOOLS = List.of(
            "sh",
            "cat",
            "cksum",
            "date",
            "find",
            "grep",
            "head",
            "ln",
            "ls",
            "mkdir",
            "mv",
            "nice",
            "readlink",
            "rm",
            "sed",
            "sleep",
            "stat",
            "tail",
            "uname");

    /// A `java` that runs the test's own build when asked for a build, trains when asked for a cache, and
    /// otherwise prints its process id and its arguments. With FAKE_STAYS it then runs on until there was a
    /// training. FAKE_REFUSES and FAKE_IGNORES list the flags that it has dropped.
    private static final String FAKE_JAVA = """
            #!/bin/sh
            for word; do
              case " ${FAKE_REFUSES:-nothing} " in *" $word "*) echo "Unrecognized option: $word" >&2; exit 1 ;; esac
              case " ${FAKE_IGNORES:-nothing} " in *" $word "*) echo "Ignoring option $word" >&2 ;; esac
              case $word in
                -version) echo asked >>"$HOME/probes" ;;
                */SourceBuild.java)
                  echo "$JAVA_HOME $*" >>"$HOME/builds"
                  . "$HOME/build"
                  exit
                  ;;
                -XX:AOTCacheOutput=*)
                  echo trained >"${word#*=}"
                  printf '%s\\n' "${JAVA_TOOL_OPTIONS:-}$*" >>"$HOME/trainings"
                  exit "${TRAINING_EXIT:-0}"
                  ;;
              esac
            done
            echo "pid=$$"
            printf '%s\\n' "$@"
            if [ -n "${FAKE_STAYS:-}" ]; then until [ -s "$HOME/trainings" ]; do sleep 0.05; done; fi
            exit "${FAKE_EXIT:-0}"
            """;

    private final Path root;
    private final Map<String, String> environment = new TreeMap<>();

    /// What came of one run.
    record Outcome(int exit, List<String> out, String err, long pid) {

        /// The only line on stderr.
        String sentence() {
            var lines = err.lines().toList();
            assertTrue(lines.size() == 1, "one line was expected, not: " + err);
            return lines.getFirst();
        }
    }

    Sandbox(Path root) throws IOException {
        this.root = root.toRealPath();
        Files.createDirectories(path("tools"));
        Files.createDirectories(path("jdks"));
        Files.createDirectories(path("home"));
        for (var tool : TOOLS) provide(tool);
        set("PATH", path("tools").toString());
        set("HOME", path("home").toString());
        set("MILLRACE_JDK_DIRS", path("jdks").toString());
        set("MILLRACE_AOT", "off");
    }

    /// An unpacked distribution with three jars; returns its folder.
    Path distribution() throws IOException {
        var home = path("millrace-0.1.0");
        installLauncher(home);
        Files.createDirectories(home.resolve("lib"));
        for (var jar : List.of("b.jar", "a.jar", "C.jar"))
            Files.writeString(home.resolve("lib").resolve(jar), jar);
        return home;
    }

    /// A checkout with one module and no build; returns its folder.
    Path checkout() throws IOException {
        var home = path("checkout");
        installLauncher(home);
        Files.writeString(home.resolve("pom.xml"), "<project/>");
        Files.createDirectories(home.resolve("modules/log/src/main/java"));
        Files.writeString(home.resolve("modules/log/src/main/java/Log.java"), "class Log {}");
        return home;
    }

    /// A JDK below the searched folder; returns its folder.
    Path jdk(String name, String version) throws IOException {
        return jdkAt(path("jdks").resolve(name), version);
    }

    /// A JDK wherever the test wants it.
    Path jdkAt(Path folder, String version) throws IOException {
        script(folder.resolve("bin/java"), FAKE_JAVA);
        script(folder.resolve("bin/javac"), FAKE_JAVA);
        Files.writeString(
                folder.resolve("release"), "IMPLEMENTOR=\"Nobody\"\nJAVA_VERSION=\"" + version + "\"\nMODULES=\"\"\n");
        return folder;
    }

    /// Puts `java` of `jdk` on the PATH, as distributions do: a link to a link.
    void putOnPath(Path jdk) throws IOException {
        Files.createSymbolicLink(path("alternative"), jdk.resolve("bin/java"));
        Files.createSymbolicLink(path("tools/java"), path("alternative"));
    }

    /// What a build does, as a shell script.
    void build(String script) throws IOException {
        Files.writeString(path("home/build"), script);
    }

    /// A `sleep` that says who waits, in `home/waiter`, and wakes it when `home/go` is there.
    void sleepUntilGo() throws IOException {
        script(path("tools/sleep"), """
                #!/bin/sh
                echo "$PPID" >"$HOME/waiter"
                until [ -e "$HOME/go" ]; do /bin/sleep 0.05; done
                """);
    }

    /// A build that succeeds.
    static String goodBuild() {
        return """
                echo 'compiling 1 files'
                sleep 0.5
                mkdir -p checkout/dist/target/millrace/lib
                echo jar >checkout/dist/target/millrace/lib/log.jar
                """;
    }

    /// Makes the launcher in `home` see such a machine, and find /proc and /sys below `root` in the sandbox.
    void machine(Path home, int cores, int memoryGib) throws IOException {
        installLauncher(home);
        var launcher = home.resolve("bin/millrace");
        script(launcher, Files.readString(launcher).replaceAll("/(proc|sys)/", path("root") + "$0"));
        write("root/proc/meminfo", "MemTotal: " + (memoryGib << 20) + " kB");
        script(path("tools/nproc"), "#!/bin/sh\necho " + cores + "\n");
    }

    /// Writes a file in the sandbox, with a line break at its end.
    void write(String file, String text) throws IOException {
        Files.createDirectories(path(file).getParent());
        Files.writeString(path(file), text + "\n");
    }

    /// Sets a variable of the runs to come.
    void set(String name, String value) {
        environment.put(name, value);
    }

    /// Runs `<home>/bin/millrace` and waits for its end.
    Outcome run(Path home, String... arguments) throws IOException, InterruptedException {
        return runFile(home.resolve("bin/millrace"), arguments);
    }

    /// Runs a launcher and waits for its end.
    Outcome runFile(Path launcher, String... arguments) throws IOException, InterruptedException {
        return finish(begin(launcher, arguments));
    }

    /// Starts a launcher and does not wait.
    Process begin(Path launcher, String... arguments) throws IOException {
        var command = new ArrayList<String>();
        command.add(launcher.toString());
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).directory(root.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        var err = Files.createTempFile(root, "stderr", "");
        var out = Files.createTempFile(root, "stdout", "");
        builder.redirectError(err.toFile()).redirectOutput(out.toFile());
        var process = builder.start();
        process.getOutputStream().close();
        Files.writeString(path("streams-" + process.pid()), out + "\n" + err);
        return process;
    }

    /// Waits for the end of a started launcher.
    Outcome finish(Process process) throws IOException, InterruptedException {
        boolean ended = process.waitFor(60, TimeUnit.SECONDS);
        if (!ended) process.destroyForcibly();
        assertTrue(ended, "the launcher did not end within a minute");
        var streams = Files.readAllLines(path("streams-" + process.pid()));
        var out = Files.readAllLines(Path.of(streams.get(0)), StandardCharsets.UTF_8);
        var err = Files.readString(Path.of(streams.get(1)));
        return new Outcome(process.exitValue(), out, err, process.pid());
    }

    /// The lines of a file in the sandbox, none when it is not there.
    List<String> lines(String file) throws IOException {
        var at = path(file);
        return Files.exists(at) ? Files.readAllLines(at) : List.of();
    }

    /// A place in the sandbox.
    Path path(String relative) {
        return root.resolve(relative);
    }

    /// Waits until `happened`, half a minute at most; `what` names the thing that was waited for.
    static void await(String what, Condition happened) throws IOException {
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!happened.met()) {
            assertTrue(System.nanoTime() < deadlineNs, "waited half a minute for " + what);
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    /// Something that a file will show.
    @FunctionalInterface
    interface Condition {

        boolean met() throws IOException;
    }

    /// Writes an executable file that can be run at once. A process that another test starts would inherit a
    /// descriptor of this JVM for a moment, and the file would be "busy". So another process writes it.
    static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        var writer = new ProcessBuilder("tee", file.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var input = writer.outputWriter(StandardCharsets.UTF_8)) {
            input.write(text);
        }
        assertEquals(0, writer.onExit().join().exitValue(), () -> "cannot write " + file);
        makeExecutable(file);
    }

    private static void makeExecutable(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void installLauncher(Path home) throws IOException {
        var source = Path.of(System.getProperty("basedir", ""))
                .toAbsolutePath()
                .resolveSibling("bin/millrace")
                .normalize();
        script(home.resolve("bin/millrace"), Files.readString(source));
    }

    private void provide(String name) throws IOException {
        for (var folder : List.of("/usr/bin", "/bin")) {
            var tool = Path.of(folder, name);
            if (!Files.exists(tool)) continue;
            var wrapper = Files.createDirectories(path("tools")).resolve(name);
            makeExecutable(Files.writeString(wrapper, "#!/bin/sh\nexec " + tool + " \"$@\"\n"));
            return;
        }
        throw new IOException("this system has no " + name);
    }
}
