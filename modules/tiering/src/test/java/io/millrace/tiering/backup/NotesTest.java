package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Result;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.garbage.Adoption;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Note;
import io.millrace.tiering.garbage.Notes;
import io.millrace.tiering.garbage.Reading;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NotesTest {

    private static final String KEY = "notes/c/" + ObjectKeys.prefix(BackedUpCluster.ORDERS) + "adopted";

    private final MemoryStore store = new MemoryStore();
    private final Note<Adoption> note = new Notes(store, Runnable::run, "c").adopted(BackedUpCluster.ORDERS);

    @Test
    void anAdoptionHasTheFormatOfEarlierReleases() {
        note.write(new Adoption(5, new IdSet(LongStream.of(2, -1))));
        var numbers = ByteBuffer.allocate(24).putLong(5).putLong(-1).putLong(2).array();
        var expected = ByteBuffer.allocate(28).putInt(ObjectBody.of(numbers).crc32c());
        assertArrayEquals(expected.put(numbers).array(), store.objects.get(KEY));
    }

    /// With a hierarchical namespace, Azure keeps a directory when its last blob is deleted.
    @Test
    void anEmptyDirectoryIsNoOtherCluster() {
        var notes = new Notes(store, Runnable::run, "c");
        store.directories.addAll(List.of("backups/c/", "backups/trial/"));
        store.objects.put("backups/c/1.backup", new byte[1]);
        assertEquals(Result.of(false), notes.hasOtherCluster().result().value());
        store.objects.put("backups/trial/1.backup", new byte[1]);
        assertEquals(Result.of(true), notes.hasOtherCluster().result().value());
    }

    @Test
    void aNoteThatIsCutShortIsNotAbsent() {
        assertEquals(Result.of(new Reading.Absent<>()), note.read().result().value());
        note.write(new Adoption(5, new IdSet(LongStream.of(2))));
        for (int length = 19; length >= 0; length--) {
            store.objects.put(KEY, Arrays.copyOf(Objects.requireNonNull(store.objects.get(KEY)), length));
            assertEquals(
                    Result.of(new Reading.Unreadable<>(KEY + " is corrupt")),
                    note.read().result().value());
        }
    }
}
