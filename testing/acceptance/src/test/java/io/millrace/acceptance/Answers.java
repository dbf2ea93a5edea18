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

/// The facts that users can rely on, such as `exit 0` or `.name string`, by their subject, such as a request.
///
/// In a file each subject is a line, and its facts are indented below it. A line that begins with `#` is a comment.
final class Answers {

    private static final String INDENT = "    ";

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
    List<String> missingFrom(String subject, Set<String> actual) {
        return of(subject).stream()
                .filter(fact -> !actual.contains(fact))
                .filter(fact -> !fact.startsWith(".") || actual.stream().noneMatch(one -> one.startsWith(fact + " ")))
                .toList();
    }

    /// Removes the facts that `corrections` has after `- `, and adds the facts after `+ `. A removal may end in `*`.
    Answers correct(Answers corrections) {
        corrections.facts.forEach((subject, changes) -> {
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
