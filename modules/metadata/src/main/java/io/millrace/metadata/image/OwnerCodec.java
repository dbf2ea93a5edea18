package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Encodes owners in metadata records, controller commands and the requests of clients. The layout never changes.
/// Invalid bytes cause an [UnreadableRecordException].
public final class OwnerCodec {

    private static final List<OwnedObject.Kind> KINDS = List.of(OwnedObject.Kind.values());

    private OwnerCodec() {}

    /// @param object null asks for the owners of all objects
    public static byte[] encodeQuery(@Nullable OwnedObject object) {
        var out = new FieldWriter();
        out.optional(object, wanted -> write(wanted, out));
        return out.toBytes();
    }

    public static @Nullable OwnedObject decodeQuery(ByteBuffer bytes) {
        var in = new FieldReader(bytes);
        return in.optional(() -> object(in));
    }

    public static byte[] encodeOwners(SortedMap<OwnedObject, Ownership> owners) {
        var out = new FieldWriter();
        out.map(owners, object -> write(object, out), ownership -> write(ownership, out));
        return out.toBytes();
    }

    public static SortedMap<OwnedObject, Ownership> decodeOwners(ByteBuffer bytes) {
        var in = new FieldReader(bytes);
        return in.map(() -> object(in), () -> ownership(in));
    }

    public static byte[] encodeChanges(List<OwnerChange> changes) {
        var out = new FieldWriter();
        out.list(changes, change -> {
            write(change.object(), out);
            out.text(change.previousOwner());
            out.optional(change.ownership(), ownership -> write(ownership, out));
        });
        return out.toBytes();
    }

    public static List<OwnerChange> decodeChanges(ByteBuffer bytes) {
        return decodeChanges(bytes, DecodedSize.UNLIMITED);
    }

    /// The same for the request of a client.
    public static List<OwnerChange> decodeChanges(ByteBuffer bytes, DecodedSize size) {
        var in = new FieldReader(bytes, size);
        return list(in, () -> new OwnerChange(object(in), in.text(), in.optional(() -> ownership(in))));
    }

    static void write(OwnedObject object, FieldWriter out) {
        out.choice(object.kind(), KINDS);
        out.text(object.name());
    }

    static OwnedObject object(FieldReader in) {
        return new OwnedObject(in.choice(KINDS), in.text());
    }

    static void write(Ownership ownership, FieldWriter out) {
        out.text(ownership.owner());
        out.text(ownership.file());
        out.list(ownership.settings(), out::text);
    }

    static Ownership ownership(FieldReader in) {
        return new Ownership(in.text(), in.text(), list(in, in::text));
    }

    /// A few bytes from a client could otherwise stand for many objects on the heap.
    private static <T> List<T> list(FieldReader in, Supplier<T> reader) {
        int count = in.count();
        if (count > OwnerChange.MAX_PER_REQUEST)
            throw new UnreadableRecordException("a list about owners has %d items".formatted(count));
        return Stream.generate(reader).limit(count).toList();
    }
}
