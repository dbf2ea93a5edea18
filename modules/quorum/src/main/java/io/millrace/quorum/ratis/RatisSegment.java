package io.millrace.quorum.ratis;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A segment of the Raft log: `log_FIRST-LAST`, or `log_inprogress_FIRST` while entries are appended to it.
///
/// It begins with a header of 8 bytes. Each entry has its length (a varint), its bytes, and the CRC-32C of both.
/// The rest of an open segment is allocated in advance, and zero.
///
/// @param first the index of its first entry
/// @param last  the index of its last entry; [#OPEN] if entries are appended to it
record RatisSegment(Path path, long first, long last) {

    static final long OPEN = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(RatisSegment.class);

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final int HEADER_BYTES = 8;

    /// A disk writes at least so many bytes at once.
    private static final int SECTOR_BYTES = 512;

    /// The segments in a directory, ordered by their first index.
    static List<RatisSegment> listIn(Path directory) throws IOException {
        var found = new ArrayList<RatisSegment>();
        try (var paths = Files.newDirectoryStream(directory)) {
            for (var path : paths) {
                var name = NAME.matcher(String.valueOf(path.getFileName()));
                if (!name.matches()) continue;
                found.add(
                        name.group(1) != null
                                ? new RatisSegment(path, Long.parseLong(name.group(1)), OPEN)
                                : new RatisSegment(path, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
            }
        }
        found.sort(Comparator.comparingLong(RatisSegment::first));
        return found;
    }

    boolean isOpen() {
        return last == OPEN;
    }

    /// Whether the log has deleted or renamed this segment before it wrote `other`. Such a file is back if the
    /// directory was copied over an earlier copy.
    boolean isSupersededBy(RatisSegment other) throws IOException {
        if (equals(other) || other.first > last) return false;
        var own = readEntries();
        var others = other.readEntries();
        if (others.isEmpty()) return false;
        if (own.isEmpty()) return isOpen() && !other.isOpen() && first == other.first;
        var end = own.getLast();
        // terms never go back within a log
        if (others.stream().anyMatch(entry -> entry.getIndex() <= end.getIndex() && entry.getTerm() > end.getTerm()))
            return true;
        // a segment is renamed when it is closed, and again when it is truncated
        return own.getFirst().equals(others.getFirst()) && other.last < last;
    }

    /// The entries up to the first one that is incomplete or damaged.
    List<LogEntryProto> readEntries() throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        var entries = new ArrayList<LogEntryProto>();
        int start = HEADER_BYTES;
        for (int end = endOfEntry(bytes, start); end > 0; end = endOfEntry(bytes, start)) {
            entries.add(LogEntryProto.parseDelimitedFrom(new ByteArrayInputStream(bytes, start, end - start)));
            start = end;
        }
        return entries;
    }

    /// Removes entries that were being written when the power failed. They were not synced, so they were never
    /// acknowledged. Ratis cannot open a segment with a part of an entry.
    ///
    /// @return the number of entries that are left
    long removeTornEntries() throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        int end = HEADER_BYTES;
        long entries = 0;
        for (int next = endOfEntry(bytes, end); next > 0; next = endOfEntry(bytes, end)) {
            end = next;
            entries++;
        }
        if (end < bytes.length && !isZero(bytes, end, bytes.length) && isTorn(bytes, end)) {
            LOG.info("removed an incomplete entry at the end of {}, at byte {}", path, end);
            FileUtils.truncateFile(path.toFile(), end);
        }
        return entries;
    }

    /// The position after the entry at `start`; -1 when there is no whole one.
    private static int endOfEntry(byte[] bytes, int start) {
        long end = claimedEnd(bytes, start);
        if (end <= start || end > bytes.length) return -1;
        int crcPosition = (int) end - Integer.BYTES;
        var crc = new CRC32C();
        crc.update(bytes, start, crcPosition - start);
        return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(crcPosition) ? (int) end : -1;
    }

    /// Where the entry at `start` ends according to its length; `start` when it has none.
    private static long claimedEnd(byte[] bytes, int start) {
        long length = 0;
        for (int i = start, shift = 0; i < bytes.length && shift < 35; i++, shift += 7) {
            length |= (long) (bytes[i] & 0x7f) << shift;
            if (bytes[i] >= 0) return length == 0 ? start : i + 1 + length + Integer.BYTES;
        }
        return start;
    }

    /// Whether a sector of the entry at `start` was never written. An entry that was synced and damaged later has
    /// other bytes there: it must not be removed.
    private static boolean isTorn(byte[] bytes, int start) {
        long end = Math.min(Math.max(claimedEnd(bytes, start), start + 1L), bytes.length);
        for (int from = start; from < end; ) {
            int to = (from / SECTOR_BYTES + 1) * SECTOR_BYTES;
            if (isZero(bytes, from, (int) Math.min(to, end))) return true;
            from = to;
        }
        return false;
    }

    private static boolean isZero(byte[] bytes, int from, int to) {
        var rest = ByteBuffer.wrap(bytes, from, to - from);
        while (rest.remaining() >= Long.BYTES) if (rest.getLong() != 0) return false;
        while (rest.hasRemaining()) if (rest.get() != 0) return false;
        return true;
    }
}
