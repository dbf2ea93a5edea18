package io.millrace.acceptance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The facts that users can rely on, such as `exit 0` or `.name string`, by their subject, such as a request.
///
/// In a file each subject is a line, and its facts are indented below it. A line that begins with `#` is a comment.
final class Answers {

    /// Precedes the path of a field that only some elements of an array have.
    static final String OPTIONAL = "optional ";

    private static final String INDENT = "    ";
    private static final Predicate<String> TAKES_FIELD =
            Pattern.compile("- (\\*|\\.[^=]*)|\\+ " + OPTIONAL + ".*").asMatchPredicate();
    private static final Predicate<String> CHANGES_OUTCOME =
            Pattern.compile("\\+ (exit|status) \\d+").asMatchPredicate();

    private final SortedMap<String, SortedSet<String>> facts = new TreeMap<>();

    static Answers read(Path file) throws IOException {
        var answers = new Answers();
        var subject = "";
        for (var line : Files.readAllLines(file)) {
            if (line.isBlank() || line.startsWith("#")) continue;
            if (line.startsWith(INDENT)) answers.add(subject, List.of(line.strip()));
            else subject = line;
        }
        return answers;
    }

    void write(Path file, String comment) throws IOException {
        var lines = new ArrayList<>(List.of("# " + comment));
        facts.forEach((subject, all) -> {
            lines.add(subject);
            all.forEach(fact -> lines.add(INDENT + fact));
        });
        Files.write(file, lines);
    }

    void add(String subject, Collection<String> more) {
        facts.computeIfAbsent(subject, _ -> new TreeSet<>()).addAll(more);
    }

    Set<String> subjects() {
        return facts.keySet();
    }

    Set<String> of(String subject) {
        return facts.getOrDefault(subject, new TreeSet<>());
    }

    /// The facts of a subject that `actual` lacks. A field that was null has no type, and may have any type now.
    /// A field that every element of an array had must not become optional.
    List<String> missingFrom(String subject, Set<String> actual) {
        var promised = of(subject);
        var missing = promised.stream()
                .filter(fact -> !fact.startsWith(OPTIONAL) && !actual.contains(fact))
                .filter(fact -> !fact.startsWith(".") || actual.stream().noneMatch(one -> one.startsWith(fact + " ")));
        var partlyMissing = actual.stream()
                .filter(fact -> fact.startsWith(OPTIONAL) && !promised.contains(fact))
                .map(fact -> fact.substring(OPTIONAL.length()))
                .filter(path -> hasField(subject, path))
                .map(path -> path + " in every element");
        return Stream.concat(missing, partlyMissing).toList();
    }

    private boolean hasField(String subject, String path) {
        return of(subject).stream()
                .anyMatch(fact ->
                        fact.startsWith(path) && (fact.equals(path) || " .[".indexOf(fact.charAt(path.length())) >= 0));
    }

    /// Removes the facts that `corrections` has after `- `, and adds the facts after `+ `. A removal may end in `*`.
    ///
    /// A program that reads a field breaks without it, whatever its value was. So fields may go or become optional
    /// only where the exit code or status was wrong too.
    Answers correct(Answers corrections) {
        corrections.facts.forEach((subject, changes) -> {
            if (changes.stream().anyMatch(TAKES_FIELD) && changes.stream().noneMatch(CHANGES_OUTCOME))
                throw new AssertionError("a correction must not take fields from the reply to '%s'".formatted(subject));
            // Removals come first, so that a wildcard spares the additions.
            for (var change : changes.reversed()) {
                var fact = change.substring(2);
                boolean hasEffect = change.startsWith("+ ")
                        ? facts.containsKey(subject) && of(subject).add(fact)
                        : change.startsWith("- ") && of(subject).removeIf(one -> matches(fact, one));
                if (!hasEffect)
                    throw new AssertionError("the correction '%s' of '%s' has no effect".formatted(change, subject));
            }
        });
        return this;
    }

    private static boolean matches(String pattern, String fact) {
        return pattern.endsWith("*")
                ? fact.startsWith(pattern.substring(0, pattern.length() - 1))
                : fact.equals(pattern);
    }
}
