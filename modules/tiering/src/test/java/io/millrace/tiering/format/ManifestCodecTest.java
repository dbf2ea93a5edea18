package io.millrace.tiering.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.OffsetRange;
import io.millrace.model.Result;
import io.millrace.store.ObjectBody;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManifestCodecTest {

    /// Buckets have these bytes: they must be readable for ever.
    private static final String MANIFEST_BYTES = "01012d03" + "0101020000140608640001143d011116"
            + "0004093c0e141e04f401343c" + "01010232320a06083200013c3d01113e";
    private static final String PAGE_BYTES =
            "02011d02" + "021414140608500001283d01112a" + "0228280a06083c0001323d011134";

    private static final List<RemoteObject> MIDDLE = List.of(object(10, 20), object(20, 25));
    private static final Manifest MANIFEST = new Manifest(List.of(
            Page.Inline.of(List.of(object(0, 10))),
            new Page.Stored(new ObjectRef(new ObjectId(2, -5), 60, 7), Totals.of(MIDDLE)),
            Page.Inline.of(List.of(object(25, 30)))));

    private static RemoteObject object(long first, long end) {
        return new RemoteObject(
                new ObjectId(1, first),
                new OffsetRange(first, end),
                new RemoteObject.Times(3, 4, 50 - first),
                false,
                List.of(new Chunk(end, 61, 1, -9, end + 1)));
    }

    private static ObjectRef ref(byte[] bytes) {
        return new ObjectRef(
                new ObjectId(0, 0), bytes.length, ObjectBody.of(bytes).crc32c());
    }

    @Test
    void theBytesOfManifestsAndPagesNeverChange() {
        var manifest = HexFormat.of().parseHex(MANIFEST_BYTES);
        var page = HexFormat.of().parseHex(PAGE_BYTES);
        assertEquals(MANIFEST_BYTES, HexFormat.of().formatHex(ManifestCodec.encode(MANIFEST)));
        assertEquals(PAGE_BYTES, HexFormat.of().formatHex(ManifestCodec.encodePage(MIDDLE)));
        assertEquals(Result.of(MANIFEST), ManifestCodec.decode(ByteBuffer.wrap(manifest), ref(manifest)));
        assertEquals(Result.of(MIDDLE), ManifestCodec.decodePage(ByteBuffer.wrap(page), ref(page)));
    }

    @Test
    void theBytesOfLeaderEpochsNeverChange() {
        var manifest =
                new Manifest(MANIFEST.pages(), List.of(new EpochHistory.Entry(1, 0), new EpochHistory.Entry(4, 12)));
        var bytes = ManifestCodec.encode(manifest);
        assertEquals(
                "010232" + MANIFEST_BYTES.substring(6) + "0202000818",
                HexFormat.of().formatHex(bytes));
        assertEquals(Result.of(manifest), ManifestCodec.decode(ByteBuffer.wrap(bytes), ref(bytes)));
    }

    @Test
    void everyChangedByteIsNoticed() {
        var bytes = ManifestCodec.encode(MANIFEST);
        for (int at = 0; at < bytes.length; at++) {
            var changed = bytes.clone();
            changed[at] ^= 2;
            assertInstanceOf(
                    Result.Failed.class, ManifestCodec.decode(ByteBuffer.wrap(changed), ref(bytes)), "byte " + at);
        }
    }

    @Test
    void totalsCoverAllPages() {
        assertEquals(new Totals(new OffsetRange(0, 30), 4, 4 * 61, 31, 25), MANIFEST.totals());
    }

    @Test
    void objectsWithAGapOrAnOverlapMakeNoPage() {
        assertThrows(IllegalArgumentException.class, () -> Page.Inline.of(List.of(object(0, 10), object(11, 20))));
        assertThrows(IllegalArgumentException.class, () -> Page.Inline.of(List.of(object(0, 10), object(9, 20))));
    }

    @Test
    void anOffsetAtTheEndOfAPageBelongsToTheNext() {
        assertEquals(
                List.of(3, 2, 2, 1, 0),
                Stream.of(9, 10, 24, 25, 30)
                        .map(offset -> MANIFEST.pagesFrom(offset).size())
                        .toList());
    }
}
