package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Front ends get values, and parse no sentences: otherwise a new wording would change what they do.
///
/// The test goes by the names of variables and methods, so it finds the usual way to read a message, not every
/// way.
@Tag("checks")
class MessageParsingTest {

    /// `NodeMessages` reads what nodes can only send as text. The other classes read exceptions of kafka-clients,
    /// picocli and the JDK, which have neither a type nor a field for the fact.
    private static final Set<String> READERS = Set.of(
            "NodeMessages.java",
            "ErrorExplanation.java",
            "TextTooLongException.java",
            "UnreadableOffsets.java",
            "UsageError.java");

    private static final String SENTENCE = "\\b(?:\\w*[mM]essage(?:Of)?"
            + "|reason|detail|summary|why|warning|advice|hint|problem\\.next)\\b(?:\\(\\w*\\))?";

    private static final Pattern PARSING = Pattern.compile(
            SENTENCE + "\\)?\\s*\\??\\.(?:contains|includes|startsWith|endsWith|indexOf|matches|match|split)\\("
                    + "|\\.(?:matcher|exec)\\([^;]*?" + SENTENCE
                    // a script that looks for one of our commands
                    + "|(?:(?<!bin)/|split\\(')millrace [a-z]+ ");

    @Test
    void onlyTheListedClassesLookIntoMessages() throws IOException {
        var found = new TreeSet<String>();
        for (var module : List.of("cli", "client", "http")) {
            try (var files = Files.walk(Path.of("../modules", module, "src/main"))) {
                for (var file : files.filter(each -> each.toString().matches(".*\\.(java|js)"))
                        .toList())
                    if (PARSING.matcher(Files.readString(file)).find())
                        found.add(file.getFileName().toString());
            }
        }
        assertEquals(new TreeSet<>(READERS), found);
    }
}
