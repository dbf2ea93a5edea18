package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that scripts, dashboards and clients for [Releases#PREVIOUS] also work with this build.
///
/// `released/interface/answers.txt` has what the release declares, and what it answers to `requests.txt`. All of
/// that must still hold, except for `corrections.txt`. Additions pass. `-Dacceptance.record=true` records the
/// answers again, always from the release and never from this build.
///
/// The script uses every route, so it also serves [AuditedRoutes]. It keeps only one server busy at a time, so it
/// has no [Weight].
@Tag("full")
@Tag("upgrades")
@MillraceOnly("the commands and routes are Millrace's")
@Slow
class ReleasedInterfaceScenario {

    private static final Path FILES =
            Path.of("src/test/resources/released/interface").toAbsolutePath();
    private static final Path ANSWERS = FILES.resolve("answers.txt");
    private static final String HEADING =
            "Recorded from " + Releases.PREVIOUS + " by ReleasedInterfaceScenario. Do not edit: see corrections.txt.";

    /// An option of a command or a parameter of a route, among the facts of [DeclaredInterface].
    private static final Pattern OPTION = Pattern.compile("(?:parameter |(?=--))([\\w-]+)(?: VALUE)?");

    /// For how long a query is repeated while its reply differs. After that, the difference is reported.
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RECORD_TIMEOUT = Duration.ofMinutes(20);
    private static final int MAX_QUOTED_CHARS = 600;

    private final Answers promised;
    private final List<String> differences = new ArrayList<>();

    ReleasedInterfaceScenario() throws IOException {
        promised = Answers.read(ANSWERS).correct(Answers.read(FILES.resolve("corrections.txt")));
    }

    @Test
    void everyAnswerOfTheReleaseStillHolds() throws Exception {
        var declared = new DeclaredInterface();
        try (var user = new ScriptedUser(declared, FILES)) {
            var offered = declared.list(user.node());
            for (var subject : promised.subjects())
                if (!ScriptedRequest.isSubject(subject))
                    compare(subject, offered.of(subject), "").ifPresent(differences::add);
            var audited = new AuditedRoutes();
            for (var request : requests()) {
                long startMs = System.currentTimeMillis();
                sendUntilSettled(user, request).ifPresent(differences::add);
                audited.onReply(request, startMs);
            }
            AuditedRoutes.awaitLog(user);
            assertEquals(List.of(), audited.missing(offered, user.logs()), "routes without an audit line");
        } catch (AssertionError e) {
            throw new AssertionError(String.join("", differences) + "the script ended at " + e.getMessage(), e);
        }
        assertTrue(differences.isEmpty(), () -> "differences:\n" + String.join("", differences));
    }

    /// A node updates some figures in the background, and commands leave out what a busy node does not tell in time.
    ///
    /// @return the difference of the last reply
    private Optional<String> sendUntilSettled(ScriptedUser user, ScriptedRequest request) {
        boolean isRepeatable = request.isReadOnly() && differences.isEmpty();
        long deadlineNs = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        return Await.value(request.subject(), Await.DEFAULT_TIMEOUT, () -> {
            var reply = user.send(request);
            return Optional.of(compare(request.subject(), reply.factsFor(request), reply.text()))
                    .filter(found -> found.isEmpty() || !isRepeatable || System.nanoTime() - deadlineNs > 0);
        });
    }

    /// A description of the difference, if the release has promised more than `facts`.
    private Optional<String> compare(String subject, Set<String> facts, String output) {
        var missing = promised.missingFrom(subject, facts);
        if (missing.isEmpty()) return Optional.empty();
        var added = new TreeSet<>(facts);
        added.removeIf(fact -> promised.of(subject).contains(fact) || fact.matches(".* (object|array)"));
        var quoted = output.substring(0, Math.min(output.length(), MAX_QUOTED_CHARS));
        return Optional.of(
                "%s\n    missing: %s\n    new:     %s\n%s".formatted(subject, missing, added, quoted.indent(8)));
    }

    @Test
    void theAnswersAreRecordedFromTheReleaseAndTheWholeScript() throws IOException {
        assertEquals("# " + HEADING, Files.readAllLines(ANSWERS).getFirst());
        assertIterableEquals(
                releasedRequests().stream()
                        .map(ScriptedRequest::subject)
                        .sorted()
                        .toList(),
                promised.subjects().stream().filter(ScriptedRequest::isSubject).toList(),
                "each request must be unique in its section, and recorded with -Dacceptance.record=true");
    }

    @Test
    void everyCommandAndRouteSucceedsInTheScriptOrIsListedWithAReason() throws IOException {
        var answers = Answers.read(ANSWERS);
        var succeeded = successful(answers).stream()
                .filter(request -> !request.text().matches(".*(--help|--dry-run|dry_run).*"))
                .toList();
        var others = new TreeSet<>(commandsAndRoutes(answers));
        others.removeIf(subject -> succeeded.stream().anyMatch(request -> request.calls(nameOf(subject))));
        assertEquals(notExercised(), others);
    }

    /// A command gets `--yes` together with its question. Scripts for an earlier release cannot pass it.
    @Test
    void everyCommandThatCanAskRunsOnATerminalAsInTheRelease() throws Exception {
        var commands = new DeclaredInterface().commands();
        var asking = new TreeSet<>(commands.subjects());
        asking.removeIf(command -> !commands.of(command).contains("--yes"));
        asking.removeAll(notExercised());
        asking.retainAll(promised.subjects());
        var unattended = successful(promised).stream()
                .filter(ScriptedRequest::isOnTerminal)
                .filter(request -> promised.of(request.subject()).contains(ScriptedReply.DOES_NOT_ASK))
                .toList();
        asking.removeIf(command -> unattended.stream().anyMatch(request -> request.calls(nameOf(command))));
        assertEquals(Set.of(), asking, "run them on a terminal in requests.txt, with something to lose");
    }

    @Test
    void aFieldThatOnlySomeElementsKeepIsMissing() throws IOException {
        var answers = new Answers();
        answers.add("export", factsOf("{'queues':[{'lock':1,'ttl':1},{'ttl':1}]}"));

        assertEquals(
                List.of(".queues[].ttl in every element"),
                answers.missingFrom("export", factsOf("{'queues':[{'lock':1,'ttl':1,'new':1},{}]}")));
    }

    @Test
    void aCorrectionCannotExcuseALostField() throws IOException {
        var answers = new Answers();
        answers.add("export", factsOf("{'replicas':1}"));
        var corrections = new Answers();
        corrections.add("export", List.of("- .replicas number"));

        assertThrows(AssertionError.class, () -> answers.correct(corrections));
    }

    private static Set<String> factsOf(String json) throws IOException {
        return ScriptedReply.ofCommand(List.of("--json"), 0, json.replace('\'', '"'), "")
                .facts();
    }

    private static List<String> commandsAndRoutes(Answers answers) {
        return answers.subjects().stream()
                .filter(subject ->
                        subject.startsWith(DeclaredInterface.COMMAND) || subject.startsWith(DeclaredInterface.ROUTE))
                .toList();
    }

    private static String nameOf(String commandOrRoute) {
        return commandOrRoute.split(" ", 2)[1];
    }

    private static List<ScriptedRequest> successful(Answers answers) throws IOException {
        return requests().stream()
                .filter(request ->
                        answers.of(request.subject()).stream().anyMatch(fact -> fact.matches("exit 0|status 2..")))
                .toList();
    }

    private static Set<String> notExercised() throws IOException {
        return Answers.read(FILES.resolve("not-exercised.txt")).subjects();
    }

    /// Commands run in the JVM of the script. So the recording needs a JVM with the classes of the release.
    @BeforeAll
    static void recordIfRequested() {
        if (!Boolean.getBoolean("acceptance.record")) return;
        var release = Releases.distribution(Releases.PREVIOUS);
        var command = List.of(
                JavaHome.java(),
                "-Dacceptance.millrace=" + release.resolve("bin/millrace"),
                "-cp",
                release.resolve("lib/*") + File.pathSeparator + System.getProperty("java.class.path"),
                Recorder.class.getName());
        try (var recorder = ChildProcess.start("the recorder", Path.of("."), command, Releases.ENVIRONMENT)) {
            assertEquals(0, recorder.awaitExit(RECORD_TIMEOUT), recorder::transcript);
            recorder.lines().forEach(System.out::println);
        }
    }

    /// Writes the `answers.txt` of the release whose classes it runs with, and prints each reply.
    static final class Recorder {

        private Recorder() {}

        public static void main(String[] args) throws Exception {
            var declared = new DeclaredInterface();
            try (var user = new ScriptedUser(declared, FILES)) {
                var answers = declared.list(user.node());
                for (var request : releasedRequests()) {
                    var reply = user.send(request);
                    System.out.print(request.subject() + "\n" + reply.text().indent(4));
                    answers.add(request.subject(), reply.stableFacts(request));
                }
                assertEquals(List.of(), unusedNewOptions(answers), "let them succeed in requests.txt");
                answers.write(ANSWERS, HEADING);
            }
        }

        /// The options that the recording of a new release adds to the last recording, and that never succeed.
        private static List<String> unusedNewOptions(Answers answers) throws IOException {
            var older = Answers.read(ANSWERS);
            var succeeded = successful(answers);
            var unused = new ArrayList<String>();
            for (var subject : commandsAndRoutes(answers)) {
                if (notExercised().contains(subject)) continue;
                var calls = succeeded.stream().filter(request -> request.calls(nameOf(subject)));
                // The subject of a route has the parameters of its path.
                var used = subject + calls.map(ScriptedRequest::text).toList();
                for (var fact : answers.of(subject)) {
                    var option = OPTION.matcher(fact);
                    if (option.matches() && !older.of(subject).contains(fact) && !used.contains(option.group(1)))
                        unused.add(subject + " " + option.group(1));
                }
            }
            return unused;
        }
    }

    private static List<ScriptedRequest> releasedRequests() throws IOException {
        return requests().stream().filter(ScriptedRequest::isReleased).toList();
    }

    private static List<ScriptedRequest> requests() throws IOException {
        return ScriptedRequest.readAll(FILES.resolve("requests.txt"));
    }
}
