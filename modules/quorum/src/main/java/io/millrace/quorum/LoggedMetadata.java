package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;

/// An image with the position in the Raft log that it was read from.
///
/// @param term of the last entry, which may not be committed; [#COMMITTED] for an image that is known to be
public record LoggedMetadata(long term, ClusterImage image) {

    public static final long COMMITTED = 0;

    public byte[] encode() {
        return new ImageSnapshot(new EntryId(term, 0), image).encode();
    }

    /// @throws io.millrace.metadata.layout.UnreadableRecordException when `bytes` are not from [#encode]
    public static LoggedMetadata decode(byte[] bytes) {
        var snapshot = ImageSnapshot.decode(bytes);
        return new LoggedMetadata(snapshot.lastEntry().term(), snapshot.image());
    }
}
