package io.millrace.dist.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/// The files of a package, by the path where they are installed, such as `usr/bin/millrace`. They belong to root if
/// nothing else is said, and directories above them are added by themselves.
final class PackageFiles {

    private static final int DIRECTORY_MODE = 0755;
    private static final int PROGRAM_MODE = 0755;
    private static final int FILE_MODE = 0644;

    private sealed interface Content {}

    private record Directory() implements Content {}

    /// @param target as it is written in the link
    private record Link(String target) implements Content {}

    private record Text(String text) implements Content {

        private byte[] bytes() {
            return text.getBytes(UTF_8);
        }
    }

    private record Copy(Path source) implements Content {}

    private record Entry(Content content, int mode, int owner, int group) {
        Entry(Content content, int mode, int owner) {
            this(content, mode, owner, owner);
        }
    }

    /// In this order, a directory comes before its files.
    private final Map<String, Entry> entries = new TreeMap<>();

    private final FileTime time;

    /// @param time the modification time of all files
    PackageFiles(FileTime time) {
        this.time = time;
    }

    /// Copies a file or a whole directory.
    void copy(Path source, String path) throws IOException {
        try (var files = Files.walk(source)) {
            for (var file : files.toList()) {
                var relative = source.relativize(file).toString();
                add(file, relative.isEmpty() ? path : path + "/" + relative);
            }
        }
    }

    private void add(Path file, String path) throws IOException {
        if (Files.isSymbolicLink(file)) {
            put(path, new Entry(new Link(Files.readSymbolicLink(file).toString()), 0777, 0));
        } else if (Files.isDirectory(file)) {
            put(path, new Entry(new Directory(), DIRECTORY_MODE, 0));
        } else {
            put(path, new Entry(new Copy(file), Files.isExecutable(file) ? PROGRAM_MODE : FILE_MODE, 0));
        }
    }

    void directory(String path, int mode, int owner) {
        put(path, new Entry(new Directory(), mode, owner));
    }

    /// A directory of the group 0, which a user has whose id the container engine has chosen, as in OpenShift.
    void sharedDirectory(String path, int mode, int owner) {
        put(path, new Entry(new Directory(), mode, owner, 0));
    }

    void link(String path, String target) {
        put(path, new Entry(new Link(target), 0777, 0));
    }

    void text(String path, String text) {
        put(path, new Entry(new Text(text), FILE_MODE, 0));
    }

    void program(String path, String text) {
        put(path, new Entry(new Text(text), PROGRAM_MODE, 0));
    }

    private void put(String path, Entry entry) {
        int parentEnd = path.lastIndexOf('/');
        if (parentEnd > 0 && !entries.containsKey(path.substring(0, parentEnd)))
            directory(path.substring(0, parentEnd), DIRECTORY_MODE, 0);
        entries.put(path, entry);
    }

    /// The size of all files.
    long sizeBytes() throws IOException {
        long size = 0;
        for (var entry : entries.values()) size += size(entry.content());
        return size;
    }

    private static long size(Content content) throws IOException {
        return switch (content) {
            case Directory _, Link _ -> 0;
            case Text text -> text.bytes().length;
            case Copy copy -> Files.size(copy.source());
        };
    }

    /// Writes a tar archive.
    ///
    /// @param root what each path begins with there: nothing, or `./`
    void writeTar(OutputStream out, String root) throws IOException {
        try (var tar = new TarArchiveOutputStream(out, UTF_8.name())) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (var named : entries.entrySet()) write(root + named.getKey(), named.getValue(), tar);
        }
    }

    private void write(String path, Entry entry, TarArchiveOutputStream tar) throws IOException {
        var header = switch (entry.content()) {
            case Directory _ -> new TarArchiveEntry(path + "/");
            case Link link -> {
                var symbolic = new TarArchiveEntry(path, TarConstants.LF_SYMLINK);
                symbolic.setLinkName(link.target());
                yield symbolic;
            }
            case Text _, Copy _ -> new TarArchiveEntry(path);
        };
        header.setSize(size(entry.content()));
        header.setMode(entry.mode());
        header.setIds(entry.owner(), entry.group());
        // whole seconds, which every reader of tar archives restores exactly
        header.setModTime(time.toMillis() / 1_000 * 1_000);
        tar.putArchiveEntry(header);
        if (entry.content() instanceof Text text) tar.write(text.bytes());
        if (entry.content() instanceof Copy copy) Files.copy(copy.source(), tar);
        tar.closeArchiveEntry();
    }
}
