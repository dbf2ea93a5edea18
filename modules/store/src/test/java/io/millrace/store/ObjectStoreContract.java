package io.millrace.store;

import static io.millrace.model.Failure.Kind.INVALID;
import static io.millrace.model.Failure.Kind.NOT_FOUND;
import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What every [ObjectStore] must do.
abstract class ObjectStoreContract {

    static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    private StoreCalls store;

    /// An empty store.
    abstract StoreCalls openStore() throws Exception;

    @BeforeEach
    void open() throws Exception {
        store = openStore();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void anObjectIsReadReplacedAndDeleted() {
        assertFails(NOT_FOUND, "a/b", store.text("a/b", 100));
        value(store.put("a/b", "first"));
        assertEquals("first", value(store.text("a/b", 5)));
        value(store.put("a/b", ""));
        assertEquals("", value(store.text("a/b", 100)));
        value(store.delete("a/b"));
        value(store.delete("a/b"));
        assertFails(NOT_FOUND, "a/b", store.get("a/b", 0, 1));
        assertEquals(List.of(), store.listAll(""));
    }

    @Test
    void aRangeHasExactlyItsBytes() {
        var bytes = new byte[3_000_001];
        new SplittableRandom(1).nextBytes(bytes);
        value(store.put("large", ObjectBody.of(bytes)));
        assertEquals(ByteBuffer.wrap(bytes), value(store.get("large", 0, bytes.length)));
        assertEquals(ByteBuffer.wrap(bytes, 7, 1_000_000), value(store.get("large", 7, 1_000_000)));
        assertEquals(ByteBuffer.wrap(bytes, 3_000_000, 1), value(store.get("large", 3_000_000, 1)));
    }

    @Test
    void aReadOfTooFewOrTooManyBytesIsInvalid() {
        value(store.put("small", "12345"));
        assertFails(INVALID, "fewer than 6 bytes", store.get("small", 2, 4));
        assertFails(INVALID, "fewer than 10 bytes", store.get("small", 9, 1));
        assertFails(INVALID, "more than 4 bytes", store.text("small", 4));
    }

    @Test
    void aBodyWithAWrongChecksumIsNotStoredAndIsReleased() {
        value(store.put("key", "old"));
        var retained = new AtomicInteger();
        var damaged = new ObjectBody() {
            @Override
            public long sizeBytes() {
                return 600_000;
            }

            @Override
            public int crc32c() {
                return 1;
            }

            @Override
            public void read(ByteBuffer target, long positionBytes) {
                assertEquals(1, retained.get());
                target.put(new byte[target.remaining()]);
            }

            @Override
            public void retain() {
                retained.incrementAndGet();
            }

            @Override
            public void release() {
                retained.decrementAndGet();
            }
        };
        assertFails(INVALID, "checksum", store.put("key", damaged));
        assertEquals(0, retained.get());
        assertEquals("old", value(store.text("key", 100)));
    }

    @Test
    void objectsAreListedInTheOrderOfTheirKeys() {
        for (var key : List.of("t/b/1", "t/a/2", "t/a/10", "t/c", "u")) value(store.put(key, key));
        assertEquals(List.of("t/a/10", "t/a/2", "t/b/1", "t/c", "u"), keys(store.list("", "")));
        assertEquals(List.of("t/a/2", "t/b/1", "t/c"), keys(store.list("t/", "t/a/10")));
        assertEquals(new Listing(List.of(new Listing.Entry("t/b/1", 5)), false), value(store.list("t/b/", "")));
        assertEquals(List.of(), keys(store.list("none/", "")));
    }

    @Test
    void foldersAreListedAfterAKey() {
        for (var key : List.of("t/b/0/1", "t/a/2", "t/a/3", "t/c", "t/d/1")) value(store.put(key, key));
        assertEquals(List.of("t/a/", "t/b/", "t/d/"), keys(store.listFolders("t/", "")));
        assertEquals(List.of("t/b/", "t/d/"), keys(store.listFolders("t/", "t/a/")));
        assertEquals(List.of(), keys(store.listFolders("t/a/", "")));
    }

    @Test
    @Tag("nightly")
    void aLongListingHasPages() {
        var keys = IntStream.rangeClosed(0, ObjectStore.MAX_LISTED)
                .mapToObj("t/%04d/x"::formatted)
                .toList();
        var puts = keys.stream()
                .map(key -> store.startPut(key, ObjectBody.of(new byte[1])))
                .toList();
        var results = store.awaitAll(puts);
        // SeaweedFS fails some of many concurrent PUTs, and asks for a retry
        for (int i = 0; i < keys.size(); i++) {
            boolean mayPass = results.get(i) instanceof Result.Failed<Boolean>(var failure)
                    && failure.kind() == Failure.Kind.UNAVAILABLE;
            value(mayPass ? store.put(keys.get(i), "x") : results.get(i));
        }
        assertEquals(keys, store.listAll("t/").stream().map(Listing.Entry::key).toList());
        var first = value(store.listFolders("t/", ""));
        assertTrue(first.hasMore());
        assertEquals(
                keys.size() - first.entries().size(),
                keys(store.listFolders("t/", first.lastKey())).size());
    }

    static List<String> keys(Result<Listing> listing) {
        return value(listing).entries().stream().map(Listing.Entry::key).toList();
    }
}
