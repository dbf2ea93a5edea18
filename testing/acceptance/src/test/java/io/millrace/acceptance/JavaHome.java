package io.millrace.acceptance;

import java.nio.file.Path;

/// Finds the `java` command: child processes run on the same JVM as the tests.
final class JavaHome {

    private JavaHome() {}

    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
