package io.millrace.store;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Objects as files below a folder, which several nodes may share.
///
/// A file is written in [#STAGING], synced, and then renamed, so an object is complete or absent also after a
/// power failure. A folder that is not mounted looks like an empty store, which would mean that all objects are
/// lost. So an empty folder is refused once it is known to have had objects.
final class FolderStore implements BlockingStore {

    /// Is never deleted, so the folder is never empty again.
    private static final String STAGING = ".staging";

    /// An older file in [#STAGING] was left by a process that has ended.
    private static final Duration MAX_STAGING_TIME = Duration.ofDays(1);

    /// A deletion may remove an empty directory just before a file is moved there.
    private static final int MAX_MOVES = 10;

    /// Backups have password hashes. The group keeps its access, for nodes that run as different users.
    private static final FileAttribute<?> PERMISSIONS =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----"));

    private interface Access<T> {
        Result<T> run() throws IOException;
    }

    private final Path root;
    private final BooleanSupplier hasObjects;

    // both shared by the threads of all requests
    private final AtomicBoolean isStagingClean = new AtomicBoolean();
    private volatile boolean hasSeenFiles;

    /// @param hasObjects whether the cluster is known to have objects in the folder; any thread may ask
    FolderStore(Path root, BooleanSupplier hasObjects) {
        this.root = root;
        this.hasObjects = hasObjects;
    }

    @Override
    public Result<Boolean> put(String key, ObjectBody body, RequestProgress progress) throws IOException {
        return ifMounted(() -> {
            var file = fileOf(key);
            var staged = staging().resolve(UUID.randomUUID().toString());
            try {
                try (var channel = FileChannel.open(
                        staged, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PERMISSIONS)) {
                    new BodyStream(body, progress).transferTo(Channels.newOutputStream(channel));
                    channel.force(true);
                }
                move(staged, file);
            } finally {
                Files.deleteIfExists(staged);
            }
            // another process may have created one of the directories, and not synced it yet
            for (var entry = file; !entry.equals(root); entry = parentOf(entry)) sync(parentOf(entry));
            return Result.of(true);
        });
    }

    private Path staging() throws IOException {
        var staging = root.resolve(STAGING);
        createDirectory(staging);
        hasSeenFiles = true;
        if (isStagingClean.getAndSet(true)) return staging;
        long oldestMs = System.currentTimeMillis() - MAX_STAGING_TIME.toMillis();
        try (var files = Files.newDirectoryStream(staging)) {
            for (var file : files) {
                var attributes = FolderListing.attributesOf(file);
                if (attributes.isPresent()
                        && attributes.get().lastModifiedTime().toMillis() < oldestMs) Files.deleteIfExists(file);
            }
        }
        return staging;
    }

    private void move(Path staged, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createDirectory(parentOf(file));
                Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException e) {
                if (attempt == MAX_MOVES) throw e;
            }
        }
    }

    /// Creates the parents too, but never the root.
    private void createDirectory(Path directory) throws IOException {
        if (directory.equals(root) || Files.isDirectory(directory)) return;
        createDirectory(parentOf(directory));
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (Files.isRegularFile(directory)) throw e;
        }
    }

    private static void sync(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public Result<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, RequestProgress progress)
            throws IOException {
        int lengthBytes = target.capacity();
        return ifMounted(() -> {
            try (var channel = FileChannel.open(fileOf(key))) {
                if (positionBytes + lengthBytes > channel.size())
                    return ObjectStore.endsBefore(key, positionBytes + lengthBytes);
                return read(channel, positionBytes, target, progress);
            } catch (NoSuchFileException _) {
                return ifMounted(() -> ObjectStore.notFound(key));
            }
        });
    }

    @Override
    public Result<ByteBuffer> getAll(String key, int maxBytes, RequestProgress progress) throws IOException {
        return ifMounted(() -> {
            try (var channel = FileChannel.open(fileOf(key))) {
                long sizeBytes = channel.size();
                return sizeBytes > maxBytes
                        ? ObjectStore.largerThan(key, maxBytes)
                        : read(channel, 0, ByteBuffer.allocate((int) sizeBytes), progress);
            } catch (NoSuchFileException _) {
                return ifMounted(() -> ObjectStore.notFound(key));
            }
        });
    }

    private static Result<ByteBuffer> read(
            FileChannel file, long positionBytes, ByteBuffer bytes, RequestProgress progress) throws IOException {
        int lengthBytes = bytes.capacity();
        while (bytes.position() < lengthBytes) {
            bytes.limit(bytes.position() + Math.min(BodyStream.BUFFER_BYTES, lengthBytes - bytes.position()));
            if (file.read(bytes, positionBytes + bytes.position()) < 0) throw new EOFException("the file has shrunk");
            progress.advance();
        }
        return Result.of(bytes.flip());
    }

    @Override
    public Result<Listing> list(String prefix, String after, RequestProgress progress) throws IOException {
        return ifMounted(() -> ifStillMounted(new FolderListing(root, after, progress).objects(prefix)));
    }

    @Override
    public Result<Listing> listFolders(String prefix, String after, RequestProgress progress) throws IOException {
        return ifMounted(() -> ifStillMounted(new FolderListing(root, after, progress).folders(prefix)));
    }

    /// A listing ends early if the folder is unmounted meanwhile.
    private Result<Listing> ifStillMounted(Listing page) throws IOException {
        return ifMounted(() -> Result.of(page));
    }

    @Override
    public Result<Boolean> delete(String key, RequestProgress progress) throws IOException {
        return ifMounted(() -> {
            var entry = fileOf(key);
            while (!entry.equals(root) && deleteUnlessFull(entry)) entry = parentOf(entry);
            return Result.of(true);
        });
    }

    private static boolean deleteUnlessFull(Path entry) throws IOException {
        try {
            Files.deleteIfExists(entry);
            return true;
        } catch (DirectoryNotEmptyException _) {
            return false;
        }
    }

    private <T> Result<T> ifMounted(Access<T> access) throws IOException {
        try {
            if (!Files.isDirectory(root)) return refused("there is no folder " + root + ": create it, or mount it");
            // before the listing: another request may write the first object right after it
            boolean mustHaveFiles = hasSeenFiles || hasObjects.getAsBoolean();
            if (hasFiles()) hasSeenFiles = true;
            else if (mustHaveFiles)
                return refused("the folder " + root + " is empty, although it had objects: mount it");
            return access.run();
        } catch (AccessDeniedException e) {
            return refused("user %s may not access %s".formatted(System.getProperty("user.name"), e.getFile()));
        }
    }

    private boolean hasFiles() throws IOException {
        try (var entries = Files.newDirectoryStream(root)) {
            return entries.iterator().hasNext();
        }
    }

    private static <T> Result<T> refused(String message) {
        return Result.failed(Failure.Kind.REFUSED, message);
    }

    private Path fileOf(String key) {
        if (key.isEmpty() || key.startsWith("/") || ("/" + key).contains("/."))
            throw new IllegalArgumentException("not a key: " + key);
        return root.resolve(key);
    }

    private static Path parentOf(Path entry) {
        return Objects.requireNonNull(entry.getParent());
    }

    @Override
    public void close() {}
}
