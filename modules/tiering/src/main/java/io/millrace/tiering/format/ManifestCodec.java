package io.millrace.tiering.format;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/// Encodes manifests and their stored pages. The layout of a version never changes. Version 2 of a manifest has
/// the leader epochs after the pages.
public final class ManifestCodec {

    private static final VersionedMessage ENVELOPE = new VersionedMessage("a manifest in the object store", 2);
    private static final int MANIFEST = 1;
    private static final int PAGE = 2;

    private ManifestCodec() {}

    public static byte[] encode(Manifest manifest) {
        var out = new FieldWriter();
        out.list(manifest.pages(), page -> write(page, out));
        if (manifest.epochs().isEmpty()) return ENVELOPE.encode(MANIFEST, 1, out);
        out.list(manifest.epochs(), entry -> {
            out.number(entry.epoch());
            out.number(entry.startOffset());
        });
        return ENVELOPE.encode(MANIFEST, out);
    }

    public static byte[] encodePage(List<RemoteObject> objects) {
        var out = new FieldWriter();
        out.list(objects, object -> write(object, out));
        return ENVELOPE.encode(PAGE, 1, out);
    }

    /// @param ref what the bytes must be
    public static Result<Manifest> decode(ByteBuffer bytes, ObjectRef ref) {
        return decode(bytes, ref, MANIFEST, in -> new Manifest(in.list(() -> page(in)), epochs(in)));
    }

    /// @param ref what the bytes must be
    public static Result<List<RemoteObject>> decodePage(ByteBuffer bytes, ObjectRef ref) {
        return decode(bytes, ref, PAGE, in -> List.copyOf(in.list(() -> object(in))));
    }

    private static <T> Result<T> decode(
            ByteBuffer bytes, ObjectRef ref, int expectedType, Function<FieldReader, T> reader) {
        if (bytes.remaining() != ref.sizeBytes() || ChunkContent.crc(bytes) != ref.crc())
            return Result.failed(Failure.Kind.INVALID, "a manifest has a wrong checksum");
        try {
            return Result.of(ENVELOPE.decode(bytes, (type, in) -> {
                if (type != expectedType) throw ENVELOPE.unknownTypeError(type);
                return reader.apply(in);
            }));
        } catch (UnreadableRecordException e) {
            return Result.failed(Failure.Kind.INVALID, String.valueOf(e.getMessage()));
        }
    }

    private static void write(Page page, FieldWriter out) {
        out.flag(page instanceof Page.Inline);
        switch (page) {
            case Page.Inline inline -> out.list(inline.objects(), object -> write(object, out));
            case Page.Stored(var ref, var totals) -> {
                RemoteLogCodec.write(ref, out);
                RemoteLogCodec.write(totals.offsets(), out);
                out.number(totals.objectCount());
                out.number(totals.bytes());
                out.number(totals.maxTimestampMs());
                out.number(totals.purgeMs());
            }
        }
    }

    private static List<EpochHistory.Entry> epochs(FieldReader in) {
        return in.isAtEnd() ? List.of() : in.list(() -> new EpochHistory.Entry(in.number(), in.longNumber()));
    }

    private static Page page(FieldReader in) {
        if (in.flag()) return Page.Inline.of(in.list(() -> object(in)));
        return new Page.Stored(
                RemoteLogCodec.ref(in),
                new Totals(
                        RemoteLogCodec.offsets(in),
                        in.longNumber(),
                        in.longNumber(),
                        in.longNumber(),
                        in.longNumber()));
    }

    private static void write(RemoteObject object, FieldWriter out) {
        RemoteLogCodec.write(object.id(), out);
        RemoteLogCodec.write(object.offsets(), out);
        out.number(object.times().firstAppendMs());
        out.number(object.times().lastAppendMs());
        out.number(object.times().purgeMs());
        out.flag(object.isLost());
        out.list(object.chunks(), chunk -> {
            out.number(chunk.endOffset());
            out.count(chunk.recordBytes());
            out.count(chunk.abortedCount());
            out.number(chunk.crc());
            out.number(chunk.maxTimestampMs());
        });
    }

    private static RemoteObject object(FieldReader in) {
        return new RemoteObject(
                RemoteLogCodec.id(in),
                RemoteLogCodec.offsets(in),
                new RemoteObject.Times(in.longNumber(), in.longNumber(), in.longNumber()),
                in.flag(),
                in.list(() -> new Chunk(
                        in.longNumber(), in.unsignedNumber(), in.unsignedNumber(), in.number(), in.longNumber())));
    }
}
