package io.millrace.quorum;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Records what a power failure would leave of a directory: of each file the contents that were synced, and of
/// each directory the names that were synced. [SyncedFilesClassLoader] makes Ratis report its syncs here.
///
/// @param <T> what the test knows at the time of each sync
public final class SyncedFiles<T> implements AutoCloseable {

    private static final int PAGE_BYTES = 4096;

    private static final Map<FileChannel, Inode> OPENED = Collections.synchronizedMap(new WeakHashMap<>());
    private static volatile @Nullable SyncedFiles<?> recorder;

    /// A file or directory, whatever its name is. The inode of a deleted file can become that of a directory.
    private record Inode(Object key, boolean isDirectory) {

        static Inode of(Path path) throws IOException {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            return new Inode(attributes.fileKey(), attributes.isDirectory());
        }
    }

    /// Files and directories by their inodes, because names change.
    ///
    /// @param names    the inodes of the names in each directory
    /// @param contents the contents of each file
    private record Tree(Map<Inode, Map<String, Inode>> names, Map<Inode, Content> contents) {

        Tree() {
            this(new HashMap<>(), new HashMap<>());
        }
    }

    /// The bytes of a file.
    ///
    /// @param bytes without the zeros at the end, since Ratis allocates a megabyte in advance
    private record Content(ByteString bytes, int length) {

        static final Content EMPTY = new Content(ByteString.EMPTY, 0);

        static Content read(Path path) throws IOException {
            byte[] bytes = Files.readAllBytes(path);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) end--;
            return new Content(ByteString.copyFrom(bytes, 0, end), bytes.length);
        }

        byte[] whole() {
            return Arrays.copyOf(bytes.toByteArray(), length);
        }
    }

    /// The files after a sync.
    ///
    /// @param synced  what a power failure leaves for sure
    /// @param written what it may leave
    /// @param known   what the test knew before the sync
    public record Moment<T>(Inode root, Tree synced, Tree written, T known) {

        /// Writes what a power failure leaves.
        ///
        /// @param random decides for each directory, and for each page of a file, whether it was written back
        ///               without a sync; null when nothing was
        public void restore(Path target, @Nullable Random random) throws IOException {
            restore(root, target, random);
        }

        private void restore(Inode inode, Path target, @Nullable Random random) throws IOException {
            boolean isSynced = random == null || random.nextBoolean();
            var names = (isSynced ? synced : written).names().getOrDefault(inode, Map.of());
            Files.createDirectories(target);
            for (var name : names.entrySet()) {
                var child = name.getValue();
                var path = target.resolve(name.getKey());
                if (child.isDirectory()) restore(child, path, random);
                else Files.write(path, contents(child, random));
            }
        }

        private byte[] contents(Inode inode, @Nullable Random random) {
            var content = synced.contents().getOrDefault(inode, Content.EMPTY);
            byte[] before = content.whole();
            if (random == null || random.nextBoolean()) return before;
            byte[] after = written.contents().getOrDefault(inode, content).whole();
            byte[] mixed = Arrays.copyOf(before, after.length);
            for (int page = 0; page < after.length; page += PAGE_BYTES) {
                int length = Math.min(PAGE_BYTES, after.length - page);
                if (random.nextBoolean()) System.arraycopy(after, page, mixed, page, length);
            }
            return mixed;
        }
    }

    private final Path root;
    private final Supplier<T> knowledge;
    private final Tree synced = new Tree();

    /// Every file stays open, so that no later file gets its inode, and with that its synced contents.
    private final Map<Inode, FileChannel> pinned = new HashMap<>();

    private final List<Moment<T>> moments = new ArrayList<>();

    /// Starts recording. There can be one recorder at a time.
    ///
    /// @param knowledge called before each sync is recorded, on the thread that syncs
    public SyncedFiles(Path root, Supplier<T> knowledge) {
        this.root = root;
        this.knowledge = knowledge;
        recorder = this;
    }

    @Override
    public synchronized void close() throws IOException {
        recorder = null;
        for (var file : pinned.values()) file.close();
    }

    /// The moments after each sync, in their order.
    public synchronized List<Moment<T>> moments() {
        return List.copyOf(moments);
    }

    /// Takes the place of [FileChannel#open] in rewritten classes.
    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        var channel = FileChannel.open(path, options);
        OPENED.put(channel, Inode.of(path));
        return channel;
    }

    /// Takes the place of [FileChannel#force] in rewritten classes.
    public static void force(FileChannel channel, boolean metaData) throws IOException {
        var current = recorder;
        if (current == null) channel.force(metaData);
        else current.record(OPENED.get(channel));
    }

    private synchronized void record(@Nullable Inode inode) throws IOException {
        var known = knowledge.get();
        var written = new Tree();
        read(root, written);
        if (inode != null) {
            written.names().computeIfPresent(inode, (_, names) -> {
                synced.names().put(inode, names);
                return names;
            });
            written.contents().computeIfPresent(inode, (_, content) -> {
                synced.contents().put(inode, content);
                return content;
            });
        }
        var copy = new Tree(new HashMap<>(synced.names()), new HashMap<>(synced.contents()));
        moments.add(new Moment<>(Inode.of(root), copy, written, known));
    }

    private void read(Path directory, Tree tree) throws IOException {
        var names = new TreeMap<String, Inode>();
        tree.names().put(Inode.of(directory), names);
        try (var paths = Files.newDirectoryStream(directory)) {
            for (var path : paths) {
                try {
                    names.put(String.valueOf(path.getFileName()), Inode.of(path));
                    var inode = Inode.of(path);
                    if (!pinned.containsKey(inode)) pinned.put(inode, FileChannel.open(path));
                    if (Files.isDirectory(path)) read(path, tree);
                    else tree.contents().put(Inode.of(path), Content.read(path));
                } catch (NoSuchFileException e) {
                    names.remove(String.valueOf(path.getFileName())); // another voter has just renamed it
                }
            }
        }
    }
}
