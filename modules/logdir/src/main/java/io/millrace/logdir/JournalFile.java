package io.millrace.logdir;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lines that are appended to a file and then to its backup. The first line is a sequence number, and each line ends
/// with its checksum. Used by one thread at a time.
///
/// Each line counts as the next sequence number, and the file whose intact lines go further is read. So it does no
/// harm if one file is torn, corrupt, missing or out of date.
final class JournalFile {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    /// The intact lines of one of the two files.
    ///
    /// @param sequence of the last line
    private record Content(long sequence, List<String> lines, boolean isIntact) {}

    private final Disk disk;
    private final List<Path> paths;
    private long sequence;
    private int lineCount;
    private boolean areFilesEqual;
    private boolean wasCorrupt;

    JournalFile(Disk disk, Path path) {
        this.disk = disk;
        this.paths = List.of(path, AtomicTextFile.backupOf(path));
    }

    /// Reads the lines. Called once, before anything else.
    List<String> read() throws TransientDiskException {
        var stored = read(paths.getFirst());
        var backup = read(paths.getLast());
        var latest = backup.sequence() > stored.sequence() ? backup : stored;
        sequence = latest.sequence();
        lineCount = latest.lines().size();
        areFilesEqual = stored.isIntact() && stored.equals(backup);
        wasCorrupt = !stored.isIntact() && !backup.isIntact();
        if (wasCorrupt) LOG.error("{} and its backup are corrupt after {} entries", paths.getFirst(), lineCount);
        return latest.lines();
    }

    private Content read(Path path) throws TransientDiskException {
        if (!disk.exists(path)) return new Content(0, List.of(), true);
        try {
            var bytes = AtomicTextFile.readBytes(disk, path, Integer.MAX_VALUE);
            return parse(new String(bytes.array(), bytes.arrayOffset(), bytes.limit(), StandardCharsets.ISO_8859_1));
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be used: {}", path, e.getMessage());
            return new Content(0, List.of(), false);
        }
    }

    private static Content parse(String text) {
        var lines = new ArrayList<String>();
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
            var line = text.substring(start, Math.max(start, text.lastIndexOf(' ', end)));
            if (!text.startsWith(seal(line), start)) break;
            lines.add(line);
            start = end + 1;
        }
        if (lines.isEmpty()) return new Content(0, lines, false);
        long first = Long.parseLong(lines.removeFirst());
        return new Content(first + lines.size(), lines, start == text.length());
    }

    private static String seal(String line) {
        return line + " " + ChecksummedCheckpointFile.checksum(line) + "\n";
    }

    /// Whether lines may have been lost in both files.
    boolean wasCorrupt() {
        return wasCorrupt;
    }

    /// Whether the files differ, so that they have to be replaced.
    boolean needsRepair() {
        return !areFilesEqual;
    }

    /// Whether both files exist, and have the same lines.
    boolean canAppend() {
        return areFilesEqual && paths.stream().allMatch(disk::exists);
    }

    int lineCount() {
        return lineCount;
    }

    /// Adds lines, and waits until they are on the disk. Only if [#canAppend].
    void append(List<String> lines) throws IOException {
        var text = beginWrite(new StringBuilder(), lines);
        for (var path : paths) {
            try (var file = disk.openToAppend(path)) {
                file.append(new ByteBuffer[] {StandardCharsets.UTF_8.encode(text)}, 1);
                file.sync();
            }
        }
        areFilesEqual = true;
    }

    /// Replaces all lines, and waits until they are on the disk.
    void replace(List<String> lines) throws IOException {
        lineCount = 0;
        var text = beginWrite(new StringBuilder(seal(Long.toString(++sequence))), lines);
        for (var path : paths) AtomicTextFile.replace(disk, path, text);
        areFilesEqual = true;
    }

    private String beginWrite(StringBuilder text, List<String> lines) {
        areFilesEqual = false;
        sequence += lines.size();
        lineCount += lines.size();
        for (var line : lines) text.append(seal(line));
        return text.toString();
    }
}
