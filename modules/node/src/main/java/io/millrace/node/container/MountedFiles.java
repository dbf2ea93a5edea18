package io.millrace.node.container;

import io.millrace.config.ListenerSpec;
import io.millrace.node.startup.StartupException;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the files with settings and users where Kafka's images read them, and names those that nothing has read.
final class MountedFiles {

    private static final List<String> CONFIG_DIRECTORIES = List.of(
            "/etc/kafka",
            "/opt/kafka/config",
            "/opt/bitnami/kafka/config",
            "/opt/bitnami/kafka/conf",
            "/bitnami/kafka/config",
            "/mnt/shared/config");

    private static final Pattern ABOUT_SECURITY =
            Pattern.compile("(.*server|broker|controller|kafka|millrace)\\.properties|.*jaas.*|kafka\\.keystore\\..*");

    /// Reaches `config/kraft/server.properties`, also if the mount point is above `config`.
    private static final int SEARCH_DEPTH = 3;

    private final Container container;
    private final Set<Path> used = new HashSet<>();

    MountedFiles(Container container) {
        this.container = container;
    }

    /// The files with this name, in the order in which they override each other. That includes a file that cannot
    /// be read, since it may turn on access control.
    List<Path> find(String name) {
        return CONFIG_DIRECTORIES.stream()
                .map(directory -> container.file(directory + "/" + name))
                .filter(file -> !Files.notExists(file))
                .toList();
    }

    /// Notes that a file or a directory has had its effect, or a warning of its own.
    void markUsed(Path path) {
        used.add(path);
    }

    boolean isUsed(Path file) {
        return used.stream().anyMatch(file::startsWith);
    }

    /// Refuses to start if there is another file whose name shows that it has settings, users or keys, and a
    /// listener is open: the file may be meant to close it. Otherwise warns of such files.
    ///
    /// @param openListeners those without a login, unless the user has asked for that
    void checkUnused(DraftSettings draft, List<ListenerSpec> openListeners) throws StartupException {
        var values = draft.names().stream().map(draft::text).collect(Collectors.joining("\n"));
        var unused = Stream.concat(
                        CONFIG_DIRECTORIES.stream(), container.mounts().stream().map(Container.Mount::path))
                .flatMap(place -> files(container.file(place).toFile(), SEARCH_DEPTH))
                .filter(file -> ABOUT_SECURITY.matcher(file.getName()).matches())
                .filter(file -> !isUsed(file.toPath()) && !values.contains(file.getPath()))
                .distinct()
                .sorted()
                .toList();
        if (!unused.isEmpty() && !openListeners.isEmpty())
            throw StartupException.usage(
                    ("%s is not read, and everybody who can reach %s would connect without a login:"
                                    + " mount the file where docs/reference/deployment.md#files says, remove it, or set MILLRACE_INSECURE=true")
                            .formatted(unused.getFirst(), openListeners.getFirst()));
        for (var file : unused)
            draft.warn(
                    file + " is not read, so nothing in it restricts clients; see docs/reference/deployment.md#files");
    }

    /// Leaves out the data of nodes, and the hidden directories in which Kubernetes keeps the versions of a
    /// volume.
    private static Stream<File> files(File top, int depth) {
        if (top.isFile()) return Stream.of(top);
        if (depth == 0 || top.getName().startsWith(".") || new File(top, "meta.properties").exists())
            return Stream.empty();
        return Stream.ofNullable(top.listFiles()).flatMap(Stream::of).flatMap(child -> files(child, depth - 1));
    }
}
