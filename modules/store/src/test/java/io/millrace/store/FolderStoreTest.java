package io.millrace.store;

import static io.millrace.model.Failure.Kind.REFUSED;
import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderStoreTest extends ObjectStoreContract {

    @TempDir
    Path directory;

    @Override
    StoreCalls openStore() {
        return open(directory);
    }

    private static StoreCalls open(Path root) {
        return StoreCalls.open("file://" + root, Map.of(), STALL_LIMIT);
    }

    @Test
    void otherUsersCannotReadTheObjects() throws IOException {
        try (var store = open(directory)) {
            value(store.put("backups/key", "password hashes"));
        }
        assertFalse(Files.getPosixFilePermissions(directory.resolve("backups/key"))
                .contains(PosixFilePermission.OTHERS_READ));
    }

    /// Examining a link to itself fails, which shows that the page has not examined it.
    @Test
    void aPageOfALargeFolderDoesNotExamineAllItsFiles() throws IOException {
        for (int i = 0; i < 2_000; i++) Files.createFile(directory.resolve("%04d".formatted(i)));
        Files.createSymbolicLink(directory.resolve("last"), Path.of("last"));
        var page = new FolderListing(directory, "0099", new RequestProgress(() -> 0)).objects("");
        assertEquals("1099", page.lastKey());
    }

    /// The folder `a` is among the first names, but its key `a/` follows the keys of all files.
    @Test
    void aFolderKeepsItsPlaceAmongManyFiles() throws IOException {
        var keys = new ArrayList<String>();
        for (int i = 0; i < 2_700; i++) keys.add("a-%04d".formatted(i));
        keys.addAll(List.of("a/file", "b"));
        Files.createDirectory(directory.resolve("a"));
        for (var key : keys) Files.createFile(directory.resolve(key));
        var progress = new RequestProgress(() -> 0);
        var listed = new ArrayList<String>();
        Listing page;
        do {
            page = new FolderListing(directory, listed.isEmpty() ? "" : listed.getLast(), progress).objects("");
            page.entries().forEach(entry -> listed.add(entry.key()));
        } while (page.hasMore());
        assertEquals(keys, listed);
        assertEquals(
                List.of(new Listing.Entry("a/", 0)),
                new FolderListing(directory, "", progress).folders("").entries());
    }

    @Test
    void aMissingFolderIsRefusedAndNotCreated() {
        try (var store = open(directory.resolve("missing"))) {
            assertRefusesEverything(store, "there is no folder");
        }
        assertFalse(Files.exists(directory.resolve("missing")));
    }

    @Test
    void aFolderThatIsUnmountedIsRefusedUntilItIsBack() throws IOException {
        var root = Files.createDirectory(directory.resolve("mount"));
        try (var store = open(root)) {
            value(store.put("key", "text"));
            Files.move(root, directory.resolve("away"));
            Files.createDirectory(root);
            assertRefusesEverything(store, "mount it");
            Files.move(directory.resolve("away"), root, StandardCopyOption.REPLACE_EXISTING);
            assertEquals("text", value(store.text("key", 4)));
        }
    }

    @Test
    void anEmptyFolderIsRefusedIfTheClusterHasObjects() {
        var url = new ObjectStoreUrl.Folder(directory.toString());
        try (var store = new StoreCalls(ObjectStores.open(url, ConfigValues.EMPTY, () -> true))) {
            assertRefusesEverything(store, "mount it");
        }
    }

    @Test
    void theFirstWriteDoesNotMakeAConcurrentRequestTakeTheFolderForUnmounted() {
        var url = new ObjectStoreUrl.Folder(directory.toString());
        try (var otherNode = openStore();
                var store = new StoreCalls(
                        ObjectStores.open(url, ConfigValues.EMPTY, () -> value(otherNode.put("key", "text"))))) {
            assertEquals("text", value(store.text("key", 4)));
        }
    }

    private static void assertRefusesEverything(StoreCalls store, String message) {
        for (var result : List.of(
                store.text("key", 4),
                store.get("key", 0, 1),
                store.put("key", "other"),
                store.list("", ""),
                store.listFolders("", ""),
                store.delete("key"))) assertFails(REFUSED, message, result);
    }

    @Test
    void aListingHasPagesAndLeavesOutEmptyDirectories() throws IOException {
        Files.createDirectories(directory.resolve("t/empty/inside"));
        for (int i = 0; i < ObjectStore.MAX_LISTED; i++) Files.createFile(directory.resolve("t/a-%04d".formatted(i)));
        Files.createFile(Files.createDirectory(directory.resolve("t/a")).resolve("last"));
        try (var store = openStore()) {
            var first = value(store.list("", ""));
            assertTrue(first.hasMore());
            assertEquals(List.of("t/a/last"), keys(store.list("", first.lastKey())));
            assertEquals(List.of("t/a/"), keys(store.listFolders("t/", "")));
        }
    }

    @Test
    void onlyOldFilesOfUnfinishedWritesAreDeleted() throws IOException {
        var staging = Files.createDirectory(directory.resolve(".staging"));
        var old = Files.setLastModifiedTime(Files.createFile(staging.resolve("old")), FileTime.fromMillis(0));
        var ofOtherNode = Files.createFile(staging.resolve("new"));
        try (var store = openStore()) {
            value(store.put("key", "text"));
            assertEquals(List.of("key"), keys(store.list("", "")));
        }
        assertFalse(Files.exists(old));
        assertTrue(Files.exists(ofOtherNode));
    }
}
