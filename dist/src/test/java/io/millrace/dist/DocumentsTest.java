package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The documents of the distribution: they are read without a source checkout.
@Tag("checks")
class DocumentsTest {

    private static final Path CHECKOUT = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolve("..")
            .normalize();

    private static final Path README = CHECKOUT.resolve("dist/src/main/assembly/README.md");

    private static final Path MANUAL = CHECKOUT.resolve("docs");
    private static final Pattern CREATION =
            Pattern.compile("(?m)^(?:\\$ )?(?:bin/)?millrace (?:topic|queue|topic view) create ([\\w.-]+)");

    /// For developers: the distribution does not have them.
    private static final Path DECISIONS = CHECKOUT.resolve("docs/decisions");

    @Test
    void noLinkLeadsOutOfTheDistribution(@TempDir Path home) throws IOException {
        for (var directory : List.of("docs", "examples", "deploy")) {
            try (var files = Files.walk(CHECKOUT.resolve(directory))) {
                for (var file :
                        files.filter(file -> !file.startsWith(DECISIONS)).toList())
                    Files.copy(file, home.resolve(CHECKOUT.relativize(file)));
            }
        }
        for (var file : List.of("CHANGELOG.md", "LICENSE", "NOTICE"))
            Files.copy(CHECKOUT.resolve(file), home.resolve(file));
        Files.copy(README, home.resolve("README.md"));
        assertEquals(List.of(), DocumentLinks.broken(home));
    }

    @Test
    void theChangelogBeginsWithTheFeatureLevelOfThisBuild() throws IOException {
        var levels = Files.readAllLines(CHECKOUT.resolve("CHANGELOG.md")).stream()
                .filter(line -> line.startsWith("Feature level "))
                .toList();
        assertEquals("Feature level " + ClusterLevel.NEWEST.number() + ".", levels.getFirst());
    }

    @Test
    void eachPageIsInTheSectionOfTheIndexThatItsFolderNames() throws IOException {
        var sections = Files.readString(MANUAL.resolve("README.md"))
                .toLowerCase(Locale.ROOT)
                .split("\n## ", -1);
        for (var page : pages()) {
            var link = MANUAL.relativize(page);
            assertTrue(
                    Stream.of(sections)
                            .anyMatch(section ->
                                    section.startsWith(link.getName(0) + "\n") && section.contains("(" + link + ")")),
                    link.toString());
        }
    }

    /// A reader tries one page after the other on the same node.
    @Test
    void noTwoGuidesCreateTheSameTopic() throws IOException {
        var guides = new ArrayList<>(pages());
        guides.removeIf(page -> page.startsWith(MANUAL.resolve("reference")));
        guides.add(CHECKOUT.resolve("examples/README.md"));
        var creators = new HashMap<String, Path>();
        for (var guide : guides)
            for (var creation :
                    CREATION.matcher(Files.readString(guide)).results().toList())
                assertNull(creators.put(creation.group(1), guide), guide + ": " + creation.group());
    }

    private static List<Path> pages() throws IOException {
        try (var files = Files.walk(MANUAL)) {
            return files.filter(file -> file.toString().endsWith(".md")
                            && !file.endsWith("README.md")
                            && !file.startsWith(DECISIONS))
                    .toList();
        }
    }

    @Test
    void theReadmeIsForOperators() throws IOException {
        assertFalse(Files.readString(README).matches("(?is).*\\b(mvn|maven|checkout|jdk)\\b.*"));
    }
}
