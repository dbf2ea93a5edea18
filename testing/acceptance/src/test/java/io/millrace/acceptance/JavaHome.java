package io.millrace.acceptance;

import java.nio.file.Path;

/// Finds the commands of the JDK: child processes run on the same JVM as the tests.
final class JavaHome {

    private JavaHome() {}

    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    static String javac() {
        return Path.of(System.getProperty("java.home"), "bin", "javac").toString();
    }
}
