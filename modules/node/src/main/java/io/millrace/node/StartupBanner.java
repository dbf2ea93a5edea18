package io.millrace.node;

import io.millrace.node.startup.Administrator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The text that a node prints once clients can connect: addresses, data directory, and commands to try.
///
/// @param version           of this program
/// @param clientAddresses   the addresses for Kafka clients as HOST:PORT, in the order of the settings
/// @param localAddress      the first of them, as a client on this machine can use it
/// @param administrator     the user that clients can log in as; empty if the node has not set up logins itself
/// @param nodeAddress       the address for other nodes, as HOST:PORT
/// @param httpUrl           the URL of the HTTP server; empty if it is turned off
/// @param dataDir           the absolute path of the data directory
/// @param objectStore       the URL of the object store; empty if there is none
/// @param autoCreatesTopics whether topics are created automatically when a client first uses them
record StartupBanner(
        String version,
        List<String> clientAddresses,
        String localAddress,
        Optional<Administrator> administrator,
        String nodeAddress,
        String httpUrl,
        Path dataDir,
        String objectStore,
        boolean autoCreatesTopics) {

    /// The address that the CLI connects to by default.
    private static final String DEFAULT_BOOTSTRAP = "127.0.0.1:9092";

    /// Several lines, without a newline at the end. Scripts can wait for the first one.
    ///
    /// @param program   the command with which the user called this program, so that the last lines can be pasted
    /// @param startupMs the duration of the startup
    String format(String program, long startupMs) {
        var bootstrapOption = localAddress.equals(DEFAULT_BOOTSTRAP) ? "" : " --bootstrap " + localAddress;
        var connection = administrator
                .map(admin -> " --command-config " + admin.javaSettings())
                .orElse(bootstrapOption);
        var loginLines = administrator.map(StartupBanner::loginLines).orElse("");
        var storeLine = objectStore.isEmpty() ? "" : "  store " + objectStore + "\n";
        var nodeLine = "  nodes " + nodeAddress + "\n";
        var httpLine = httpUrl.isEmpty() ? "" : "  http  " + httpUrl + "\n";
        var seconds = String.format(Locale.ROOT, "%.2f s", startupMs / 1000.0);
        var examples = exampleCommands().stream()
                .map(command -> program + " " + command + connection)
                .collect(Collectors.joining("\n        "));
        return """
                millrace %s is ready for Kafka clients at %s, after %s
                  data  %s
                %s  try   %s""".formatted(
                        version,
                        String.join(", ", clientAddresses),
                        seconds,
                        dataDir,
                        storeLine + nodeLine + httpLine + loginLines,
                        examples);
    }

    /// What to know before the first login. The node that has the files says it only once.
    private static String loginLines(Administrator admin) {
        return switch (admin.files()) {
            case NEW -> newFileLines(admin);
            case HERE -> "";
            case ELSEWHERE -> """
                  login clients need a user. Copy admin.properties for the administrator from the data directory of the
                        node that has started the cluster
                """;
            case MISSING -> """
                  login clients need a user. There is no admin.properties for the administrator in the data directory:
                        see "If no administrator can log in" in docs/operate/security.md
                """;
        };
    }

    private static String newFileLines(Administrator admin) {
        var files =
                """
                  login clients need a user. These files are for the administrator; keep them secret:
                        %s for Java clients, and for %s --command-config
                        %s for librdkafka and kcat, with the certificate %s
                """.formatted(admin.javaSettings(), Main.commandName(), admin.librdkafkaSettings(), admin.authority());
        if (admin.areUsersLimited()) return files;
        return files + """
                        every user may do everything, until you run: %s acl enable
                """.formatted(Main.commandName());
    }

    private List<String> exampleCommands() {
        var examples = new ArrayList<String>();
        if (administrator.isPresent()) examples.add("user create NAME");
        if (!autoCreatesTopics) examples.add("topic create greetings");
        examples.addAll(List.of("produce greetings hello", "consume greetings"));
        return examples;
    }
}
