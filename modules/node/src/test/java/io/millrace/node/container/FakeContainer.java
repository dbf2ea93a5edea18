package io.millrace.node.container;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The file system of a container with the host name `box`, in a directory.
record FakeContainer(Path root) {

    static FakeContainer in(Path root) throws IOException {
        var container = new FakeContainer(root);
        container.write("proc/self/mounts", "overlay / overlay rw 0 0\n");
        container.mount("var/lib/millrace");
        return container;
    }

    /// @param variables each `NAME=VALUE`
    ContainerSetup setup(String... variables) throws StartupException {
        var environment = Stream.of(variables)
                .map(variable -> variable.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        return ContainerSetup.of(new Container(environment, root, () -> "box"));
    }

    Map<String, String> settings(String... variables) throws StartupException {
        return setup(variables).settings().texts();
    }

    String refusal(String... variables) {
        return String.valueOf(
                assertThrows(StartupException.class, () -> setup(variables)).getMessage());
    }

    /// All that the node would log.
    String log(String... variables) throws StartupException {
        var setup = setup(variables);
        return String.join("\n", setup.settings().warnings()) + "\n" + String.join("\n", setup.warnings());
    }

    void mount(String path) throws IOException {
        Files.createDirectories(root.resolve(path));
        var mounts = root.resolve("proc/self/mounts");
        Files.writeString(
                mounts, Files.readString(mounts) + "/dev/sda /%s ext4 rw 0 0\n".formatted(path.replace(" ", "\\040")));
    }

    void write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }

    void writeNodeData() throws IOException {
        write("var/lib/millrace/cluster.key", "");
        write("var/lib/millrace/meta.properties", "");
    }

    String path(String path) {
        return root.resolve(path).toString();
    }

    static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
