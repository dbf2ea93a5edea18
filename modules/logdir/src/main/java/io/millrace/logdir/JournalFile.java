package io.millrace.logdir;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.RedundantFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lines that are appended to a [RedundantFile]. The first line is a sequence number, and each line ends with
/// its checksum. Used by one thread at a time.
///
/// Each line counts as the next sequence number, and the copy whose intact lines go further counts.
public final class JournalFile {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    /// The intact lines of one of the two files.
    ///
    /// @param sequence of the last line
    private record Content(long sequence, List<String> lines, boolean isIntact) {}

    private final RedundantFile<Content> file;
    private long sequence;
    private int lineCount;
    private boolean areFilesEqual;
    private boolean wasCorrupt;

    public JournalFile(Disk disk, Path path) {
        this.file = new RedundantFile<>(disk, path, new Codec());
    }

    /// Reads the lines. Called once, before anything else.
    public List<String> read() throws IOException {
        var copies = file.read();
        var latest = copies.latest().orElse(new Content(0, List.of(), copies.failure() == null));
        sequence = latest.sequence();
        lineCount = latest.lines().size();
        areFilesEqual = latest.isIntact() && copies.agree();
        wasCorrupt = doCopiesExist()
                && copies.file().filter(Content::isIntact).isEmpty()
                && copies.backup().filter(Content::isIntact).isEmpty();
        if (wasCorrupt) LOG.error("{} and its backup are corrupt after {} entries", file.path(), lineCount);
        return latest.lines();
    }

    private record Codec() implements RedundantFile.Codec<Content> {

        @Override
        public Content read(Disk disk, Path copy, boolean isBackup) throws IOException {
            var bytes = AtomicTextFile.readBytes(disk, copy, Integer.MAX_VALUE);
            var text = new String(bytes.array(), bytes.arrayOffset(), bytes.limit(), StandardCharsets.ISO_8859_1);
            var lines = new ArrayList<String>();
            int start = 0;
            for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
                var line = text.substring(start, Math.max(start, text.lastIndexOf(' ', end)));
                if (!text.startsWith(seal(line), start)) break;
                lines.add(line);
                start = end + 1;
            }
            if (lines.isEmpty()) return new Content(0, lines, false);
            long first = CheckpointFile.parseNumber(copy, lines.removeFirst());
            return new Content(first + lines.size(), lines, start == text.length());
        }

        @Override
        public void write(Disk disk, Path copy, boolean isBackup, Content content) throws IOException {
            long first = content.sequence() - content.lines().size();
            AtomicTextFile.replace(disk, copy, seal(Long.toString(first)) + sealAll(content.lines()));
        }

        @Override
        public Content choose(Optional<Content> file, Content backup) {
            return file.filter(content -> content.sequence() >= backup.sequence())
                    .orElse(backup);
        }
    }

    private static String sealAll(List<String> lines) {
        return lines.stream().map(JournalFile::seal).collect(Collectors.joining());
    }

    private static String seal(String line) {
        return line + " " + ChecksummedCheckpointFile.checksum(line) + "\n";
    }

    /// Whether lines may have been lost in both files.
    public boolean wasCorrupt() {
        return wasCorrupt;
    }

    /// Whether the files differ, so that they have to be replaced.
    boolean needsRepair() {
        return !areFilesEqual;
    }

    /// Whether both files exist, and have the same lines.
    boolean canAppend() {
        return areFilesEqual && doCopiesExist();
    }

    private boolean doCopiesExist() {
        return file.disk().exists(file.path()) && file.disk().exists(RedundantFile.backupOf(file.path()));
    }

    int lineCount() {
        return lineCount;
    }

    /// Adds lines, and waits until they are on the disk. Only if [#canAppend].
    void append(List<String> lines) throws IOException {
        areFilesEqual = false;
        sequence += lines.size();
        lineCount += lines.size();
        for (var path : List.of(file.path(), RedundantFile.backupOf(file.path()))) {
            try (var copy = file.disk().openToAppend(path)) {
                copy.append(new ByteBuffer[] {StandardCharsets.UTF_8.encode(sealAll(lines))}, 1);
                copy.sync();
            }
        }
        areFilesEqual = true;
    }

    /// Replaces all lines, and waits until they are on the disk.
    void replace(List<String> lines) throws IOException {
        areFilesEqual = false;
        sequence += 1 + lines.size();
        lineCount = lines.size();
        file.write(new Content(sequence, lines, true));
        areFilesEqual = true;
    }
}
