package io.millrace.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists one page of the files of a [FolderStore], in the order of their keys. Hidden files are not objects.
/// Belongs to the thread of one request.
final class FolderListing {

    /// A page, and the names that a batch may repeat: the prefixes of one name, of at most 255 characters.
    private static final int BATCH_FILES = ObjectStore.MAX_LISTED + 300;

    private final Path root;
    private final String after;
    private final RequestProgress progress;

    FolderListing(Path root, String after, RequestProgress progress) {
        this.root = root;
        this.after = after;
        this.progress = progress;
    }

    Listing objects(String prefix) throws IOException {
        var found = new ArrayList<Listing.Entry>();
        addObjects(prefix, found, ObjectStore.MAX_LISTED + 1);
        return page(found);
    }

    /// As in a bucket, a folder exists only while it has objects.
    Listing folders(String prefix) throws IOException {
        var found = new ArrayList<Listing.Entry>();
        var children = new Children(prefix);
        while (found.size() <= ObjectStore.MAX_LISTED) {
            var child = children.next();
            if (child == null) break;
            if (!child.key().endsWith("/") || child.key().compareTo(after) <= 0) continue;
            var first = new ArrayList<Listing.Entry>();
            addObjects(child.key(), first, 1);
            if (!first.isEmpty()) found.add(child);
        }
        return page(found);
    }

    private static Listing page(List<Listing.Entry> found) {
        boolean hasMore = found.size() > ObjectStore.MAX_LISTED;
        return new Listing(hasMore ? found.subList(0, ObjectStore.MAX_LISTED) : found, hasMore);
    }

    private void addObjects(String prefix, List<Listing.Entry> found, int limit) throws IOException {
        var children = new Children(prefix);
        while (found.size() < limit) {
            var child = children.next();
            if (child == null) break;
            if (child.key().endsWith("/")) addObjects(child.key(), found, limit);
            else found.add(child);
        }
    }

    /// The files of a directory after `after`, and the directories that may have such files, whose keys end with
    /// `/`. They are examined in batches, so that a page of a large directory does not examine and keep all its
    /// files.
    private final class Children {
        private final String prefix;
        private final ArrayDeque<Listing.Entry> batch = new ArrayDeque<>();

        /// All keys up to this key have been in a batch.
        private String passed = "";

        private boolean isLastBatch;

        Children(String prefix) {
            this.prefix = prefix;
        }

        /// In the order of the keys; null after the last child.
        Listing.@Nullable Entry next() throws IOException {
            while (batch.isEmpty() && !isLastBatch) readBatch();
            return batch.poll();
        }

        /// The key of a directory is greater than its name, so it may have to wait for the next batch.
        private void readBatch() throws IOException {
            var files = nextFiles();
            isLastBatch = files.size() < BATCH_FILES;
            var entries = new TreeMap<String, Listing.Entry>();
            for (var file : files.entrySet()) {
                progress.advance();
                attributesOf(file.getValue())
                        .map(attributes -> entryOf(file.getKey(), attributes))
                        .filter(entry -> mayFollow(entry.key()))
                        .ifPresent(entry -> entries.put(entry.key(), entry));
            }
            var unseen = entries.tailMap(passed, false);
            batch.addAll((isLastBatch ? unseen : unseen.headMap(files.lastKey(), true)).values());
            if (!isLastBatch) passed = files.lastKey();
        }

        /// The files with the next names, by their keys without a slash.
        private NavigableMap<String, Path> nextFiles() throws IOException {
            var next = new TreeMap<String, Path>();
            try (var files = Files.newDirectoryStream(root.resolve(prefix))) {
                for (var file : files) {
                    progress.advance();
                    var name = String.valueOf(file.getFileName());
                    if (name.startsWith(".") || name.equals("lost+found")) continue;
                    var asFolder = prefix + name + "/";
                    if (mayFollow(asFolder) && asFolder.compareTo(passed) > 0) next.put(prefix + name, file);
                    if (next.size() > BATCH_FILES) next.pollLastEntry();
                }
            } catch (NoSuchFileException | NotDirectoryException _) {
                next.clear();
            }
            return next;
        }
    }

    private boolean mayFollow(String key) {
        return key.compareTo(after) > 0 || (key.endsWith("/") && after.startsWith(key));
    }

    private static Listing.Entry entryOf(String key, BasicFileAttributes attributes) {
        return attributes.isDirectory() ? new Listing.Entry(key + "/", 0) : new Listing.Entry(key, attributes.size());
    }

    /// Empty if the file has just been deleted.
    static Optional<BasicFileAttributes> attributesOf(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }
}
