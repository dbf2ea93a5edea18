package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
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

/// Checks that scripts, dashboards and clients that work with the previous release also work with this build.
///
/// `released/interface/answers.txt` has what that release declares, and what it answers to `requests.txt`. All of
/// that must still hold, except for `corrections.txt`. Additions pass. `-Dacceptance.record=true` records the
/// answers again, always from [Releases#PREVIOUS] and never from this build.
///
/// The script uses every route, so it also serves [AuditedRoutes].
@Tag("full")
@Tag("upgrades")
@MillraceOnly("the commands and routes are Millrace's")
@Weight(2)
class ReleasedInterfaceScenario {

    private static final Path FILES =
            Path.of("src/test/resources/released/interface").toAbsolutePath();
    private static final Path ANSWERS = FILES.resolve("answers.txt");
    private static final String HEADING =
            "Recorded from %s by ReleasedInterfaceScenario. Do not edit: see corrections.txt."
                    .formatted(Releases.PREVIOUS);

    /// For how long a query is repeated while its reply differs. After that, the difference is reported.
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RECORD_TIMEOUT = Duration.ofMinutes(20);
    private static final int MAX_QUOTED_CHARS = 600;

    private final List<String> differences = new ArrayList<>();

    @Test
    void everyAnswerOfThePreviousReleaseStillHolds() throws Exception {
        var promised = Answers.read(ANSWERS).correct(Answers.read(FILES.resolve("corrections.txt")));
        var declared = new DeclaredInterface();
        try (var user = new ScriptedUser(declared, FILES)) {
            var offered = declared.list(user.node());
            for (var subject : promised.subjects())
                if (!ScriptedRequest.isSubject(subject)) compare(promised, subject, offered.of(subject), "");
            var audited = new AuditedRoutes();
            for (var request : requests()) {
                long startMs = System.currentTimeMillis();
                var reply = sendUntilSettled(user, request, promised);
                audited.onReply(request, startMs);
                compare(promised, request.subject(), reply.facts(), reply.text());
            }
            audited.sendUnreleased(user);
            Await.until("the last audit line", () -> user.logs().stream().anyMatch(line -> line.contains("audited")));
            assertEquals(List.of(), audited.missing(offered, user.logs()), "routes without an audit line");
        } catch (AssertionError e) {
            throw new AssertionError(String.join("", differences) + "the script ended at " + e.getMessage(), e);
        }
        assertTrue(
                differences.isEmpty(),
                () -> "differences from " + Releases.PREVIOUS + ":\n" + String.join("", differences));
    }

    /// A node updates some figures in the background, and commands leave out what a busy node does not tell in time.
    private ScriptedReply sendUntilSettled(ScriptedUser user, ScriptedRequest request, Answers promised) {
        if (!request.isReadOnly() || !differences.isEmpty()) return user.send(request);
        long deadlineNs = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        return Await.value(
                request.subject(),
                Await.DEFAULT_TIMEOUT,
                () -> Optional.of(user.send(request))
                        .filter(reply -> promised.missingFrom(request.subject(), reply.facts())
                                        .isEmpty()
                                || System.nanoTime() - deadlineNs > 0));
    }

    private void compare(Answers promised, String subject, Set<String> facts, String output) {
        var missing = promised.missingFrom(subject, facts);
        if (missing.isEmpty()) return;
        var added = new TreeSet<>(facts);
        added.removeIf(fact -> promised.of(subject).contains(fact) || fact.matches(".* (object|array)"));
        var quoted = output.substring(0, Math.min(output.length(), MAX_QUOTED_CHARS));
        differences.add(
                "%s\n    missing: %s\n    new:     %s\n%s".formatted(subject, missing, added, quoted.indent(8)));
    }

    @Test
    void theAnswersAreRecordedFromThePreviousReleaseAndTheWholeScript() throws IOException {
        assertEquals("# " + HEADING, Files.readAllLines(ANSWERS).getFirst());
        assertIterableEquals(
                requests().stream().map(ScriptedRequest::subject).sorted().toList(),
                Answers.read(ANSWERS).subjects().stream()
                        .filter(ScriptedRequest::isSubject)
                        .toList(),
                "each request must be unique in its section, and recorded with -Dacceptance.record=true");
    }

    @Test
    void everyCommandAndRouteSucceedsInTheScriptOrIsListedWithAReason() throws IOException {
        var answers = Answers.read(ANSWERS);
        var succeeded = requests().stream()
                .filter(request ->
                        answers.of(request.subject()).stream().anyMatch(fact -> fact.matches("exit 0|status 2..")))
                .map(ScriptedRequest::text)
                .filter(text -> !text.matches(".*(--help|--dry-run|dry_run).*"))
                .toList();
        var others = new TreeSet<String>();
        for (var subject : answers.subjects()) {
            if (!subject.startsWith(DeclaredInterface.COMMAND) && !subject.startsWith(DeclaredInterface.ROUTE))
                continue;
            var call = Pattern.compile(
                    "(bin/)?" + subject.split(" ", 2)[1].replaceAll("\\{\\w+}", "[^/? ]+") + "([? ].*)?");
            if (succeeded.stream().noneMatch(call.asMatchPredicate())) others.add(subject);
        }
        assertEquals(Answers.read(FILES.resolve("not-exercised.txt")).subjects(), others);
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

    /// Writes `answers.txt`, and prints each reply.
    static final class Recorder {

        private Recorder() {}

        public static void main(String[] args) throws Exception {
            var declared = new DeclaredInterface();
            try (var user = new ScriptedUser(declared, FILES)) {
                var answers = declared.list(user.node());
                for (var request : requests()) {
                    var reply = user.send(request);
                    System.out.print(request.subject() + "\n" + reply.text().indent(4));
                    answers.add(request.subject(), reply.stableFacts(request.varying()));
                }
                answers.write(ANSWERS, HEADING);
            }
        }
    }

    private static List<ScriptedRequest> requests() throws IOException {
        return ScriptedRequest.readAll(FILES.resolve("requests.txt"));
    }
}
