package io.millrace.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AotTrainingClientTest {

    private static final String START_IN_BACKGROUND = "\"$0\" \"$@\" >/dev/null 2>&1 & echo $!; wait";

    /// The node does not respond, so the client would wait.
    @Test
    void theClientEndsWithTheProcessThatStartedIt() throws Exception {
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var parent = new ProcessBuilder(
                            "sh",
                            "-c",
                            START_IN_BACKGROUND,
                            java,
                            "-cp",
                            System.getProperty("java.class.path"),
                            AotTrainingClient.class.getName(),
                            "127.0.0.1:" + silent.getLocalPort())
                    .start();
            var client = ProcessHandle.of(readNumber(parent)).orElseThrow();
            try {
                silent.accept().close(); // it has begun to connect
                parent.destroyForcibly();
                client.onExit().get(60, TimeUnit.SECONDS);
            } finally {
                client.destroyForcibly();
            }
        }
    }

    private static long readNumber(Process process) throws IOException {
        try (var lines = process.inputReader()) {
            return Long.parseLong(lines.readLine());
        }
    }
}
