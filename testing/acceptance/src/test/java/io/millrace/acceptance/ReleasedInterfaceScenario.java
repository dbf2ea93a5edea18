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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Checks that scripts, dashboards and clients for each of [Releases#COMPARED] also work with this build.
///
/// `released/interface/COMMIT/answers.txt` has what a release declares, and what it answers to `requests.txt`. All
/// of that must still hold, except for its `corrections.txt`. Additions pass. One run serves all releases.
/// `-Dacceptance.record=true` records the answers again, always from the releases and never from this build.
///
/// The script uses every route, so it also serves [AuditedRoutes].
@Tag("full")
@Tag("upgrades")
@MillraceOnly("the commands and routes are Millrace's")
@Weight(2)
@Slow
class ReleasedInterfaceScenario {

    private static final Path FILES =
            Path.of("src/test/resources/released/interface").toAbsolutePath();
    private static final String HEADING =
            "Recorded from %s by ReleasedInterfaceScenario. Do not edit: see corrections.txt.";

    /// An option of a command or a parameter of a route, among the facts of [DeclaredInterface].
    private static final Pattern OPTION = Pattern.compile("(?:parameter |(?=--))([\\w-]+)(?: VALUE)?");

    /// For how long a query is repeated while its reply differs. After that, the difference is reported.
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RECORD_TIMEOUT = Duration.ofMinutes(20);
    private static final int MAX_QUOTED_CHARS = 600;

    private final Map<String, Answers> promised = new LinkedHashMap<>();
    private final List<String> differences = new ArrayList<>();

    @BeforeEach
    void readAnswers() throws IOException {
        for (var release : Releases.COMPARED) {
            var corrections = Answers.read(FILES.resolve(release).resolve("corrections.txt"));
            promised.put(release, Answers.read(answersOf(release)).correct(corrections));
        }
    }

    @Test
    void everyAnswerOfTheReleasesStillHolds() throws Exception {
        var declared = new DeclaredInterface();
        try (var user = new ScriptedUser(declared, FILES)) {
            var offered = declared.list(user.node());
            for (var subject : declaredSubjects()) differences.addAll(compare(subject, offered.of(subject), ""));
            var audited = new AuditedRoutes();
            for (var request : requests()) {
                long startMs = System.currentTimeMillis();
                differences.addAll(sendUntilSettled(user, request));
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
    /// @return the differences of the last reply
    private List<String> sendUntilSettled(ScriptedUser user, ScriptedRequest request) {
        boolean isRepeatable = request.isReadOnly() && differences.isEmpty();
        long deadlineNs = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        return Await.value(request.subject(), Await.DEFAULT_TIMEOUT, () -> {
            var reply = user.send(request);
            return Optional.of(compare(request.subject(), reply.factsFor(request), reply.text()))
                    .filter(found -> found.isEmpty() || !isRepeatable || System.nanoTime() - deadlineNs > 0);
        });
    }

    /// A description of the difference for each release that has promised more than `facts`.
    private List<String> compare(String subject, Set<String> facts, String output) {
        var found = new ArrayList<String>();
        promised.forEach((release, answers) -> {
            var missing = answers.missingFrom(subject, facts);
            if (missing.isEmpty()) return;
            var added = new TreeSet<>(facts);
            added.removeIf(fact -> answers.of(subject).contains(fact) || fact.matches(".* (object|array)"));
            var quoted = output.substring(0, Math.min(output.length(), MAX_QUOTED_CHARS));
            found.add("%s: %s\n    missing: %s\n    new:     %s\n%s"
                    .formatted(release, subject, missing, added, quoted.indent(8)));
        });
        return found;
    }

    @ParameterizedTest
    @FieldSource("io.millrace.acceptance.Releases#COMPARED")
    void theAnswersAreRecordedFromTheReleaseAndTheWholeScript(String release) throws IOException {
        assertEquals(
                "# " + HEADING.formatted(release),
                Files.readAllLines(answersOf(release)).getFirst());
        assertIterableEquals(
                requestsOf(release).stream()
                        .map(ScriptedRequest::subject)
                        .sorted()
                        .toList(),
                Answers.read(answersOf(release)).subjects().stream()
                        .filter(ScriptedRequest::isSubject)
                        .toList(),
                "each request must be unique in its section, and recorded with -Dacceptance.record=true");
    }

    @Test
    void everyCommandAndRouteSucceedsInTheScriptOrIsListedWithAReason() throws IOException {
        var others = new TreeSet<String>();
        for (var release : Releases.COMPARED) {
            var answers = Answers.read(answersOf(release));
            var succeeded = successful(answers).stream()
                    .filter(request -> !request.text().matches(".*(--help|--dry-run|dry_run).*"))
                    .toList();
            for (var subject : commandsAndRoutes(answers))
                if (succeeded.stream().noneMatch(request -> request.calls(nameOf(subject)))) others.add(subject);
        }
        assertEquals(notExercised(), others);
    }

    @Test
    void everyOptionThatThePreviousReleaseAddedSucceedsInTheScript() throws IOException {
        var older = Answers.read(answersOf(Releases.COMPARED.get(Releases.COMPARED.size() - 2)));
        var answers = Answers.read(answersOf(Releases.PREVIOUS));
        var succeeded = successful(answers);
        var unused = new ArrayList<String>();
        for (var subject : commandsAndRoutes(answers)) {
            var calls = succeeded.stream().filter(request -> request.calls(nameOf(subject)));
            // The subject of a route has the parameters of its path.
            var used = subject + calls.map(ScriptedRequest::text).toList();
            for (var fact : answers.of(subject)) {
                var option = OPTION.matcher(fact);
                if (option.matches() && !older.of(subject).contains(fact) && !used.contains(option.group(1)))
                    unused.add(subject + " " + option.group(1));
            }
        }
        assertEquals(List.of(), unused);
    }

    /// A command gets `--yes` together with its question. Scripts for an earlier release cannot pass it.
    @Test
    void everyCommandThatCanAskRunsOnATerminalAsInEachRelease() throws Exception {
        var commands = new DeclaredInterface().commands();
        var asking = new TreeSet<>(commands.subjects());
        asking.removeIf(command -> !commands.of(command).contains("--yes"));
        asking.removeAll(notExercised());
        var untried = new ArrayList<String>();
        for (var release : promised.entrySet()) {
            var answers = release.getValue();
            var unattended = successful(answers).stream()
                    .filter(ScriptedRequest::isOnTerminal)
                    .filter(request -> answers.of(request.subject()).contains(ScriptedReply.DOES_NOT_ASK))
                    .toList();
            for (var command : asking)
                if (answers.subjects().contains(command)
                        && unattended.stream().noneMatch(request -> request.calls(nameOf(command))))
                    untried.add(release.getKey() + ": " + command);
        }
        assertEquals(List.of(), untried, "run them on a terminal in requests.txt, with something to lose");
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

    /// What the releases declare, in contrast to their replies.
    private Set<String> declaredSubjects() {
        var subjects = new TreeSet<String>();
        promised.values().forEach(answers -> subjects.addAll(answers.subjects()));
        subjects.removeIf(ScriptedRequest::isSubject);
        return subjects;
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
        if (Boolean.getBoolean("acceptance.record")) Releases.COMPARED.forEach(ReleasedInterfaceScenario::recordFrom);
    }

    private static void recordFrom(String commit) {
        var release = Releases.distribution(commit);
        var command = List.of(
                JavaHome.java(),
                "-Dacceptance.millrace=" + release.resolve("bin/millrace"),
                "-cp",
                release.resolve("lib/*") + File.pathSeparator + System.getProperty("java.class.path"),
                Recorder.class.getName(),
                commit);
        try (var recorder = ChildProcess.start("the recorder", Path.of("."), command, Releases.ENVIRONMENT)) {
            assertEquals(0, recorder.awaitExit(RECORD_TIMEOUT), recorder::transcript);
            recorder.lines().forEach(System.out::println);
        }
    }

    /// Writes the `answers.txt` of the release that its argument names, and prints each reply.
    static final class Recorder {

        private Recorder() {}

        public static void main(String[] args) throws Exception {
            var declared = new DeclaredInterface();
            try (var user = new ScriptedUser(declared, FILES)) {
                var answers = declared.list(user.node());
                for (var request : requestsOf(args[0])) {
                    var reply = user.send(request);
                    System.out.print(request.subject() + "\n" + reply.text().indent(4));
                    answers.add(request.subject(), reply.stableFacts(request));
                }
                answers.write(answersOf(args[0]), HEADING.formatted(args[0]));
            }
        }
    }

    private static Path answersOf(String release) {
        return FILES.resolve(release).resolve("answers.txt");
    }

    private static List<ScriptedRequest> requestsOf(String release) throws IOException {
        return requests().stream()
                .filter(request -> request.releases().contains(release))
                .toList();
    }

    private static List<ScriptedRequest> requests() throws IOException {
        return ScriptedRequest.readAll(FILES.resolve("requests.txt"));
    }
}
