package io.millrace.quorum;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.layout.UnreadableRecordException;
import java.nio.ByteBuffer;
import java.util.List;

/// An entry of the metadata log: records that are applied together, and the entry that they were based on.
///
/// An entry is applied only if the last applied entry before it is the one that it was based on. So when a
/// proposal is lost, later proposals that assumed it are ignored and cannot corrupt the image.
///
/// @param previous the entry that this one was based on: the last one that the controller had proposed or applied
record LogEntry(EntryId id, EntryId previous, List<MetadataRecord> records) {

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + 4 * Long.BYTES;

    byte[] encode() {
        byte[] encoded = MetadataRecordCodec.encode(records);
        return ByteBuffer.allocate(HEADER_BYTES + encoded.length)
                .put(VERSION)
                .putLong(id.term())
                .putLong(id.sequence())
                .putLong(previous.term())
                .putLong(previous.sequence())
                .put(encoded)
                .array();
    }

    /// @throws UnreadableRecordException when `bytes` are not an entry, or are from a newer release
    static LogEntry decode(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES)
            throw new UnreadableRecordException("an entry of the metadata log has only " + bytes.length + " bytes");
        byte version = in.get();
        if (version != VERSION)
            throw new UnreadableRecordException(
                    "an entry of the metadata log has version %d; this release reads version %d"
                            .formatted(version, VERSION));
        var id = new EntryId(in.getLong(), in.getLong());
        var previous = new EntryId(in.getLong(), in.getLong());
        return new LogEntry(id, previous, MetadataRecordCodec.decode(in));
    }

    /// The list of records within an encoded entry.
    static ByteBuffer encodedRecords(byte[] entry) {
        return ByteBuffer.wrap(entry).position(HEADER_BYTES).slice();
    }
}
