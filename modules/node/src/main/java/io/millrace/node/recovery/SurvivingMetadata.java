package io.millrace.node.recovery;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.quorum.LoggedMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Metadata that a node has without a quorum: from its Raft log, its memory, or its copy in a file.
///
/// @param generation the number of the [Generation] that decided it; indexes of different ones are not comparable
/// @param writtenMs  when it was stored, on the wall clock; 0 if unknown
record SurvivingMetadata(int generation, LoggedMetadata logged, long writtenMs) {

    private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;

    static SurvivingMetadata committed(Generation generation, ClusterImage image, long writtenMs) {
        return new SurvivingMetadata(
                generation.number(), new LoggedMetadata(LoggedMetadata.COMMITTED, image), writtenMs);
    }

    ClusterImage image() {
        return logged.image();
    }

    /// The newest one, of the latest generation; of equals, the first. Raft logs are compared as in an election.
    /// A committed image wins if it goes further than that log.
    static Optional<SurvivingMetadata> newest(Collection<SurvivingMetadata> all) {
        var usable =
                all.stream().filter(each -> !each.image().clusterId().isEmpty()).toList();
        int generation =
                usable.stream().mapToInt(SurvivingMetadata::generation).max().orElse(0);
        var latest =
                usable.stream().filter(each -> each.generation == generation).toList();
        long term = latest.stream().mapToLong(each -> each.logged.term()).max().orElse(0);
        return latest.stream()
                .filter(each -> each.logged.term() == term || each.logged.term() == LoggedMetadata.COMMITTED)
                .reduce((best, next) -> next.image().index() > best.image().index() ? next : best);
    }

    /// Begins with the checksum of the rest.
    byte[] encode() {
        byte[] image = logged.encode();
        byte[] bytes = new byte[HEADER_BYTES + image.length];
        ByteBuffer.wrap(bytes)
                .putInt(0)
                .putInt(generation)
                .putLong(writtenMs)
                .put(image)
                .putInt(0, checksum(bytes));
        return bytes;
    }

    static SurvivingMetadata decode(byte[] bytes) throws IOException {
        var in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || in.getInt() != checksum(bytes))
            throw new IOException("the checksum of the metadata does not match");
        try {
            var logged = LoggedMetadata.decode(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
            return new SurvivingMetadata(in.getInt(), logged, in.getLong());
        } catch (UnreadableRecordException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
