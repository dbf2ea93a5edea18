package io.millrace.node.container;

import io.millrace.config.ServerSettings;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses the log directories, so that the data is in the volume that the user has mounted.
final class DataVolumes {

    private static final String OWN_DIRECTORY = "/var/lib/millrace";
    private static final String LOG_DIRS = ServerSettings.LOG_DIRS.name();
    private static final String LOG_DIR = ServerSettings.LOG_DIR.name();

    /// Where Kafka's images and their examples keep data.
    private static final List<String> KAFKA_DIRECTORIES =
            List.of("/var/lib/kafka/data", "/bitnami/kafka/data", "/tmp/kraft-combined-logs", "/tmp/kafka-logs");

    /// Mount points that are meant for settings, unless a variable names them or they have the data of a node.
    private static final Pattern NOT_FOR_DATA =
            Pattern.compile("/(etc|run|var/run)(/.*)?|.*/(config|conf|certs|secrets)");

    private static final Pattern KAFKA_FILE = Pattern.compile("meta\\.properties|.*-offset-checkpoint|.+-\\d+");

    private static final int SEARCH_DEPTH = 2;

    private final Container container;
    private final DraftSettings draft;
    private final String setting;
    private final List<Path> configured;
    private final List<Path> volumes;

    DataVolumes(Container container, DraftSettings draft) throws StartupException {
        this.container = container;
        this.draft = draft;
        this.setting = draft.has(LOG_DIRS) ? LOG_DIRS : LOG_DIR;
        this.configured = draft.items(setting).stream().map(container::file).toList();
        this.volumes = readVolumes();
    }

    /// Sets `log.dirs`, and returns the data directory.
    Path choose() throws StartupException {
        var chosen = chooseDirectories();
        // an existing node recognizes its other directories by their identity, and starts without a failed disk
        var checked = DataDirSetup.hasNode(chosen.getFirst()) ? List.of(chosen.getFirst()) : chosen;
        for (var directory : checked) requireUsable(directory);
        boolean isPrepared = chosen.equals(configured) && Files.isDirectory(chosen.getFirst());
        if (chosen.stream().noneMatch(DataDirSetup::hasNode)) requireNoNodeIn(isPrepared ? chosen : volumes);
        if (chosen.equals(configured)) draft.take(setting);
        for (var name : List.of(LOG_DIRS, LOG_DIR))
            draft.ignore(name, "the data is in the volume at " + chosen.getFirst());
        draft.set(LOG_DIRS, chosen.stream().map(Path::toString).collect(Collectors.joining(",")));
        for (var volume : volumes)
            if (isMountedForData(volume) && chosen.stream().noneMatch(directory -> directory.startsWith(volume)))
                draft.warn(
                        "the volume at %s is not used: the data is in %s. KAFKA_LOG_DIRS chooses the directory of a new node"
                                .formatted(volume, chosen.getFirst()));
        if (volumes.stream().filter(chosen.getFirst()::startsWith).toList().equals(List.of(container.file("/tmp"))))
            draft.warn("the data is in the volume at /tmp; without KAFKA_LOG_DIRS, a new node uses " + OWN_DIRECTORY);
        return chosen.getFirst();
    }

    /// A directory that has the data of a node comes first: a new variable or volume must not hide that data.
    private List<Path> chooseDirectories() throws StartupException {
        var candidates = new ArrayList<List<Path>>();
        if (configured.stream().anyMatch(this::isInVolume)) {
            if (!configured.stream().allMatch(this::isInVolume))
                throw draft.refusal(setting, "only some of these directories are in a volume; mount a volume for each");
            candidates.add(configured);
        }
        KAFKA_DIRECTORIES.stream()
                .map(container::file)
                .filter(directory ->
                        volumes.stream().filter(this::isMountedForData).anyMatch(directory::startsWith))
                .forEach(directory -> candidates.add(List.of(directory)));
        candidates.add(List.of(container.file(OWN_DIRECTORY)));
        var chosen = candidates.stream()
                .filter(directories -> directories.stream().anyMatch(DataDirSetup::hasNode))
                .findFirst()
                .orElse(candidates.getFirst());
        candidates.stream()
                .flatMap(List::stream)
                .distinct()
                .filter(other -> !chosen.contains(other) && DataDirSetup.hasNode(other))
                .forEach(other -> draft.warn(other
                        + " also has the data of a node, which is not served; KAFKA_LOG_DIRS chooses between them"));
        return chosen;
    }

    /// A changed variable must not begin an empty cluster beside the data.
    private void requireNoNodeIn(List<Path> places) throws StartupException {
        var found = places.stream()
                .flatMap(place -> directories(place, SEARCH_DEPTH))
                .filter(DataDirSetup::hasNode)
                .findFirst();
        if (found.isPresent())
            throw StartupException.of(found.get() + " has the data of a node: set KAFKA_LOG_DIRS to that directory."
                    + " For a new node, create an empty directory in the volume, and name it there");
    }

    /// A directory and its descendants, as far as this user may list them: a node could not have used the others.
    private static Stream<Path> directories(Path top, int depth) {
        var children = depth == 0 ? null : top.toFile().listFiles(File::isDirectory);
        return Stream.concat(
                Stream.of(top),
                Stream.ofNullable(children)
                        .flatMap(Stream::of)
                        .flatMap(child -> directories(child.toPath(), depth - 1)));
    }

    private boolean isInVolume(Path directory) {
        return volumes.stream().anyMatch(directory::startsWith);
    }

    /// The engine mounts the image's own volume unasked, and a read-only root directory needs a `/tmp`.
    private boolean isMountedForData(Path volume) {
        return !volume.equals(container.file(OWN_DIRECTORY)) && !volume.equals(container.file("/tmp"));
    }

    private static void requireUsable(Path directory) throws StartupException {
        // even a new subdirectory would keep Kafka from starting there again
        if (hasKafkaData(directory))
            throw StartupException.of(
                    "%s has data of Apache Kafka, and nothing was changed in it: mount a new volume there; `millrace link create` copies topics from the running Kafka cluster"
                            .formatted(directory));
        var existing = directory;
        while (!Files.exists(existing)) existing = existing.resolve("..").normalize();
        if (!Files.isWritable(existing))
            throw StartupException.of(
                    "the node has no permission to write in %s: give the directory to the user of the container (chown 10001), or mount the volume at %s"
                            .formatted(existing, OWN_DIRECTORY));
    }

    private static boolean hasKafkaData(Path directory) throws StartupException {
        if (!Files.isDirectory(directory) || DataDirSetup.hasNode(directory)) return false;
        try (var files = Files.list(directory)) {
            return files.anyMatch(
                    file -> KAFKA_FILE.matcher(file.getFileName().toString()).matches());
        } catch (IOException e) {
            throw new StartupException(
                    directory + " cannot be read: give the directory to the user of the container (chown 10001)", e);
        }
    }

    private boolean isVolume(String mountPoint, String type) {

        boolean isInMemory = type.equals("tmpfs");
        if (!NOT_FOR_DATA.matcher(mountPoint).matches()) return !(isInMemory && mountPoint.equals("/tmp"));
        if (isInMemory) return false;
        var top = container.file(mountPoint);
        return configured.stream().anyMatch(directory -> directory.startsWith(top))
                || directories(top, SEARCH_DEPTH).anyMatch(DataDirSetup::hasNode);
    }

    private List<Path> readVolumes() throws StartupException {
        return container.mounts().stream()
                .filter(mount -> isVolume(mount.path(), mount.type()))
                .map(mount -> container.file(mount.path()))
                .filter(Files::isDirectory)
                .distinct()
                .toList();
    }
}
