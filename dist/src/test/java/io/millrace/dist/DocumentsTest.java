package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The documents of the distribution: they are read without a source checkout.
class DocumentsTest {

    private static final Path CHECKOUT = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolve("..")
            .normalize();

    private static final Path README = CHECKOUT.resolve("dist/src/main/assembly/README.md");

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
        for (var file : List.of("LICENSE", "NOTICE")) Files.copy(CHECKOUT.resolve(file), home.resolve(file));
        Files.copy(README, home.resolve("README.md"));
        assertEquals(List.of(), DocumentLinks.broken(home));
    }

    @Test
    void theReadmeIsForOperators() throws IOException {
        assertFalse(Files.readString(README).matches("(?is).*\\b(mvn|maven|checkout|jdk)\\b.*"));
    }
}
