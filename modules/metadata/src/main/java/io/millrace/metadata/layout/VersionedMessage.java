package io.millrace.metadata.layout;

import io.millrace.model.metrics.DecodedSize;
import java.nio.ByteBuffer;

/// The envelope of a message or a stored object: type, version and length, followed by the fields.
///
/// @param description what the message is, for error messages
/// @param version     the newest version that this release reads
public record VersionedMessage(String description, int version) {

    /// Decodes the fields of a message of the given type.
    public interface Body<T> {
        T read(int type, FieldReader in);
    }

    /// In the newest version.
    public byte[] encode(int type, FieldWriter body) {
        return encode(type, version, body);
    }

    /// @param messageVersion the version whose layout the fields have
    public byte[] encode(int type, int messageVersion, FieldWriter body) {
        var out = new FieldWriter();
        out.unsignedByte(type);
        out.unsignedByte(messageVersion);
        out.nested(body);
        return out.toBytes();
    }

    public <T> T decode(ByteBuffer bytes, Body<T> body) {
        return decode(bytes, DecodedSize.UNLIMITED, body);
    }

    /// The same for the request of a client.
    public <T> T decode(ByteBuffer bytes, DecodedSize size, Body<T> body) {
        var in = new FieldReader(bytes.slice(), size);
        int type = in.unsignedByte();
        int messageVersion = in.unsignedByte();
        if (messageVersion < 1 || messageVersion > version)
            throw new UnreadableRecordException("%s of type %d has version %d; this release reads up to version %d"
                    .formatted(description, type, messageVersion, version));
        var fields = in.nested();
        var value = body.read(type, fields);
        if (!fields.isAtEnd() || !in.isAtEnd())
            throw new UnreadableRecordException(
                    "%s of type %d has unexpected bytes after its fields".formatted(description, type));
        return value;
    }

    public UnreadableRecordException unknownTypeError(int type) {
        return new UnreadableRecordException(
                "%s has the unknown type %d; it may have been sent by a newer release".formatted(description, type));
    }
}
