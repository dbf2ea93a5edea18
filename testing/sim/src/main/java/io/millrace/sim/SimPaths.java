package io.millrace.sim;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the files and directories of a [SimDisk] by their paths.
final class SimPaths {

    /// The limit of most file systems.
    private static final int MAX_NAME_BYTES = 255;

    private final SimDirectory root;
    private final Map<Path, SimDirectory> directories = new HashMap<>();

    SimPaths(SimDirectory root) {
        this.root = root;
    }

    /// Must be called after a name was removed or changed.
    void forget() {
        directories.clear();
    }

    /// The file or directory with this path; null if there is none.
    @Nullable
    SimInode find(Path path) {
        var name = path.getFileName();
        if (name == null) return root;
        var parent = directoryOrNull(path.getParent());
        return parent == null ? null : parent.get(name.toString());
    }

    @Nullable
    SimDirectory directoryOrNull(@Nullable Path path) {
        if (path == null || path.getFileName() == null) return root;
        var directory = directories.get(path);
        if (directory == null && find(path) instanceof SimDirectory found) {
            directory = found;
            directories.put(path, found);
        }
        return directory;
    }

    SimDirectory directory(Path path) throws IOException {
        var directory = directoryOrNull(path);
        if (directory != null) return directory;
        if (find(path) != null) throw new NotDirectoryException(path.toString());
        throw new NoSuchFileException(path.toString());
    }

    SimFileContent content(Path path) throws IOException {
        if (find(path) instanceof SimFileContent content) return content;
        throw new NoSuchFileException(path.toString());
    }

    static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    static void ensureNameFits(Path path) throws IOException {
        if (name(path).length() > MAX_NAME_BYTES) {
            throw new FileSystemException(path.toString(), null, "File name too long");
        }
    }

    SimDirectory parent(Path path) throws IOException {
        var parent = path.getParent();
        return parent == null ? root : directory(parent);
    }
}
