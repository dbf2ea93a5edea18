package io.millrace.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Lists one page of the files of a [FolderStore], in the order of their keys. Hidden files are not objects.
/// Belongs to the thread of one request.
final class FolderListing {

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
        for (var child : children(prefix)) {
            if (found.size() > ObjectStore.MAX_LISTED) break;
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
        for (var child : children(prefix)) {
            if (found.size() == limit) return;
            if (child.key().endsWith("/")) addObjects(child.key(), found, limit);
            else found.add(child);
        }
    }

    /// The files after `after`, and the directories that may have such files, whose keys end with `/`.
    private List<Listing.Entry> children(String prefix) throws IOException {
        var children = new ArrayList<Listing.Entry>();
        try (var files = Files.newDirectoryStream(root.resolve(prefix))) {
            for (var file : files) {
                progress.advance();
                var name = String.valueOf(file.getFileName());
                if (name.startsWith(".") || name.equals("lost+found")) continue;
                if (mayFollow(prefix + name + "/") || mayFollow(prefix + name))
                    attributesOf(file)
                            .map(attributes -> entryOf(prefix + name, attributes))
                            .filter(entry -> mayFollow(entry.key()))
                            .ifPresent(children::add);
            }
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        }
        children.sort(Comparator.comparing(Listing.Entry::key));
        return children;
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
