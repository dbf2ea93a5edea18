package io.millrace.logdir;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.RedundantFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The content of an offset checkpoint file, which is a [RedundantFile]. The higher sequence number counts.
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
/// @param offsets  in the order of the lines, without the seal
public record SealedCheckpoint(long sequence, Map<PartitionName, Long> offsets) {

    private static final Pattern SEAL = Pattern.compile("__seal\\.(\\d{1,18})\\.\\p{XDigit}+ 0 (00?)");

    /// The checkpoint file at `path`.
    public static RedundantFile<SealedCheckpoint> at(Disk disk, Path path) {
        return new RedundantFile<>(disk, path, new Codec());
    }

    private record Codec() implements RedundantFile.Codec<SealedCheckpoint> {

        @Override
        public SealedCheckpoint read(Disk disk, Path copy, boolean isBackup) throws IOException {
            var offsets = new LinkedHashMap<PartitionName, Long>();
            Matcher seal = null;
            for (var fields : CheckpointFile.read(disk, copy, 3)) {
                var matcher = SEAL.matcher(String.join(" ", fields));
                var name = PartitionName.of(fields[0], fields[1]);
                if (matcher.matches()) seal = matcher;
                else if (name.isPresent()) offsets.put(name.get(), CheckpointFile.parseNumber(copy, fields[2]));
                else throw new IOException(copy + " has an invalid partition");
            }
            if (seal == null) return new SealedCheckpoint(0, offsets);
            var sealed = new SealedCheckpoint(Long.parseLong(seal.group(1)), offsets);
            boolean isOfEarlierRelease = seal.group(2).equals("0");
            if (isOfEarlierRelease) return new SealedCheckpoint(sealed.sequence + 1, offsets);
            if (!sealed.lines().getLast().equals(seal.group())) throw new IOException(copy + " has a wrong checksum");
            return sealed;
        }

        @Override
        public void write(Disk disk, Path copy, boolean isBackup, SealedCheckpoint content) throws IOException {
            CheckpointFile.write(disk, copy, content.lines());
        }

        @Override
        public SealedCheckpoint choose(Optional<SealedCheckpoint> file, SealedCheckpoint backup) {
            return file.filter(content -> content.sequence >= backup.sequence).orElse(backup);
        }
    }

    private List<String> lines() {
        var lines = new ArrayList<String>();
        offsets.forEach((name, offset) -> lines.add(name.topic() + " " + name.partition() + " " + offset));
        var checksum = ChecksummedCheckpointFile.checksum(sequence + "\n" + String.join("\n", lines));
        lines.add("__seal." + sequence + "." + checksum + " 0 00");
        return lines;
    }
}
