package io.millrace.logdir;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The content of an offset checkpoint file, which is stored twice: under Kafka's name, and in a backup beside it. The
/// later of the intact files counts. So it does no harm if one file is corrupt, missing or out of date.
///
/// Both files have Kafka's format. Their last entry, the seal, has the sequence number and a checksum:
///
/// ```
/// 0
/// 2
/// orders 0 4711
/// __seal.17.5f3a09c1 0 00
/// ```
///
/// Releases before 0.4 take the seal for a partition, and ignore the backup. If they write the file, the offset of the
/// seal becomes `0`. That tells their changes after a rollback from corruption.
///
/// @param sequence higher in a later file; 0 in a file that was never sealed
/// @param lines    the entries, without the seal
record SealedCheckpoint(long sequence, List<String> lines) {

    static final SealedCheckpoint NONE = new SealedCheckpoint(-1, List.of());

    private static final Pattern SEAL = Pattern.compile("__seal\\.(\\d{1,18})\\.\\p{XDigit}+ 0 (00?)");

    /// Reads one of the two files; [#NONE] if it does not exist.
    ///
    /// @throws IOException also when it is corrupt
    static SealedCheckpoint read(Disk disk, Path file) throws IOException {
        if (!disk.exists(file)) return NONE;
        var lines = new ArrayList<String>();
        Matcher seal = null;
        for (var fields : CheckpointFile.read(disk, file, 3)) {
            var line = String.join(" ", fields);
            var matcher = SEAL.matcher(line);
            if (matcher.matches()) seal = matcher;
            else lines.add(line);
        }
        if (seal == null) return new SealedCheckpoint(0, lines);
        var sealed = new SealedCheckpoint(Long.parseLong(seal.group(1)), lines);
        boolean isOfEarlierRelease = seal.group(2).equals("0");
        if (isOfEarlierRelease) return new SealedCheckpoint(sealed.sequence + 1, lines);
        if (!sealed.seal().equals(seal.group())) throw new IOException(file + " has a wrong checksum");
        return sealed;
    }

    /// Replaces the file and then its backup, and waits until both are on the disk.
    void write(Disk disk, Path file) throws IOException {
        var sealed = new ArrayList<>(lines);
        sealed.add(seal());
        CheckpointFile.write(disk, file, sealed);
        CheckpointFile.write(disk, AtomicTextFile.backupOf(file), sealed);
    }

    private String seal() {
        return "__seal." + sequence + "."
                + ChecksummedCheckpointFile.checksum(sequence + "\n" + String.join("\n", lines)) + " 0 00";
    }
}
