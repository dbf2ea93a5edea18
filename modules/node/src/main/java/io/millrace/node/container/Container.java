package io.millrace.node.container;

import io.millrace.node.cluster.AdvertisedHost;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// What a node sees of its container.
///
/// @param environment the environment variables
/// @param root        the root of the file system
/// @param hostName    the name by which other containers reach this container; may ask the DNS
public record Container(Map<String, String> environment, Path root, Supplier<String> hostName) {

    /// A file or a directory that is mounted into the container.
    ///
    /// @param type of the file system
    record Mount(String path, String type) {}

    /// The container of this process.
    public static Container current() {
        return new Container(System.getenv(), Path.of("/"), AdvertisedHost::hostName);
    }

    /// The file with an absolute path in the container.
    Path file(String path) {
        return Path.of(root.toString(), path).normalize();
    }

    /// The mounts, without the root directory and those of the kernel.
    List<Mount> mounts() throws StartupException {
        var file = file("/proc/self/mounts");
        try {
            // each line has the device, the mount point, the type, and more
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .map(fields -> new Mount(fields[1].translateEscapes(), fields[2]))
                    .filter(mount -> !mount.path().matches("/|/(dev|proc|sys)(/.*)?"))
                    .toList();
        } catch (IOException e) {
            throw new StartupException(
                    file + " cannot be read, so the volumes are unknown: use `start --data DIR` instead", e);
        }
    }

    /// The value of a variable. Compose passes a variable that is not defined as an empty one.
    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /// The value of a variable that is true or false.
    Optional<Boolean> flag(String name) throws StartupException {
        return switch (variable(name).orElse("").strip().toLowerCase(Locale.ROOT)) {
            case "" -> Optional.empty();
            case "true", "yes", "on", "1" -> Optional.of(true);
            case "false", "no", "off", "0" -> Optional.of(false);
            default -> throw StartupException.usage(name + " must be true or false");
        };
    }

    /// Whether the variables were written for Bitnami's image, which has other defaults.
    boolean isBitnami() {
        return environment.keySet().stream()
                .anyMatch(
                        name -> name.startsWith("KAFKA_CFG_") && variable(name).isPresent());
    }

    /// Does not contain the variables, which may be secret.
    @Override
    public String toString() {
        return "Container";
    }
}
