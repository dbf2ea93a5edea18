package io.millrace.acceptance;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Finds the programs that tests need besides Java. A missing program fails the test; nothing is skipped.
final class Programs {

    private Programs() {}

    /// @param name           of a program on the PATH, or its absolute path
    /// @param debianPackages what to install if it is missing
    static String find(String name, String debianPackages) {
        checkTier(name);
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder).resolve(name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not installed: apt-get install " + debianPackages))
                .toString();
    }

    /// A directory of jars that the build has fetched for another Java client.
    static Path jars(String name) {
        checkTier(name);
        var jars =
                Path.of(System.getProperty("acceptance.target", "target"), name).toAbsolutePath();
        if (!Files.isDirectory(jars)) throw new AssertionError(jars + " does not exist: run mvn verify -Pfull");
        return jars;
    }

    /// Fails in the quick tier also on a machine that has the program, so that the mistake shows at once.
    private static void checkTier(String name) {
        if (System.getProperty("tests.tier", "").equals("quick"))
            throw new AssertionError("mvn verify must run without " + name + ": give this test @Tag(\"full\")");
    }
}
