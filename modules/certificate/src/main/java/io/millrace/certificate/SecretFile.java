package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/// Writes small files that only their owner can read, such as keys and passwords. Each is written atomically, in
/// place of an existing one, and is on the disk afterwards.
public final class SecretFile {

    private SecretFile() {}

    public static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(UTF_8));
    }

    public static void write(Path file, byte[] content) throws IOException {
        write(file, content, false);
    }

    /// The same for a file that may exist: then those who could read it can still do so.
    public static void replace(Path file, String text) throws IOException {
        write(file, text.getBytes(UTF_8), Files.exists(file));
    }

    private static void write(Path file, byte[] content, boolean keepsAccess) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, ownerOnly);
        try {
            Files.write(temporary, content, StandardOpenOption.DSYNC, StandardOpenOption.WRITE);
            if (keepsAccess) copyAccess(file, temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        try (var directory = FileChannel.open(file.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    /// The owner comes last: only the owner may change the rest.
    private static void copyAccess(Path from, Path to) throws IOException {
        var existing = Files.readAttributes(from, PosixFileAttributes.class);
        var copy = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        copy.setGroup(existing.group());
        copy.setPermissions(existing.permissions());
        copy.setOwner(existing.owner());
    }
}
