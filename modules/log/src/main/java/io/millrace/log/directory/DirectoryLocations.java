package io.millrace.log.directory;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Where the log directories of this node were when they were last open, also those that are gone. Part of
/// [DirectoryAssignments]. Changes only while the log directories are being opened; after that, any thread may read it.
final class DirectoryLocations {

    /// @param mountDepth the number of names in the path of the mount point above the directory; 0 if that does not
    ///                   matter
    private record Location(Path path, int mountDepth) {}

    /// In the order of their first use.
    private final Map<Uuid, Location> locations = new LinkedHashMap<>();

    private int version;

    /// The number of changes so far.
    int version() {
        return version;
    }

    /// Where a log directory was; null if this node never used it.
    @Nullable
    Path pathOf(Uuid directoryId) {
        var location = locations.get(directoryId);
        return location == null ? null : location.path();
    }

    /// Whether this node has used a log directory with this path.
    boolean isKnown(Path path) {
        return locations.values().stream().anyMatch(location -> location.path().equals(path));
    }

    /// The mount depth of the last log directory with this path; 0 if there was none.
    int mountDepth(Path path) {
        int depth = 0;
        for (var location : locations.values()) if (location.path().equals(path)) depth = location.mountDepth();
        return depth;
    }

    /// The directories that were at the path of this one before it.
    Set<Uuid> earlierThan(Uuid directoryId) {
        var path = pathOf(directoryId);
        var earlier = new LinkedHashSet<Uuid>();
        for (var entry : locations.entrySet()) {
            if (entry.getKey().equals(directoryId)) break;
            if (entry.getValue().path().equals(path)) earlier.add(entry.getKey());
        }
        return earlier;
    }

    /// Records where a directory is. Another one that was there stays known: partitions may still be assigned to it.
    void set(Uuid directoryId, Path path, int mountDepth) {
        var location = new Location(path, mountDepth);
        if (!location.equals(locations.put(directoryId, location))) version++;
    }

    /// Forgets the mount depth of all directories except `configured`: they may be on any file system when they are
    /// configured again.
    void forgetOtherMounts(Collection<Path> configured) {
        locations.replaceAll((_, location) -> {
            if (location.mountDepth() == 0 || configured.contains(location.path())) return location;
            version++;
            return new Location(location.path(), 0);
        });
    }

    /// Adds an entry of the file.
    void read(Uuid directoryId, int mountDepth, String path) {
        locations.put(directoryId, new Location(Path.of(URLDecoder.decode(path, StandardCharsets.UTF_8)), mountDepth));
    }

    /// Adds the entries of the file.
    void format(List<String> lines) {
        locations.forEach((id, location) -> lines.add(DirectoryAssignments.line(
                DirectoryAssignments.DIRECTORY,
                id,
                location.mountDepth(),
                URLEncoder.encode(location.path().toString(), StandardCharsets.UTF_8))));
    }

    /// Where a directory was last, for messages: its path, or its id if that is unknown.
    Path describe(Uuid directoryId) {
        var path = pathOf(directoryId);
        return path == null ? Path.of(directoryId.toString()) : path;
    }
}
