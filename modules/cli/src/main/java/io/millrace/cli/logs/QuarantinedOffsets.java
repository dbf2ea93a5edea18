package io.millrace.cli.logs;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.TransientDiskException;
import io.millrace.disk.local.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reads a partition's checkpoint of quarantined offsets: those whose records were damaged or lost on the disk.
///
/// @param ranges   in ascending order
/// @param findings one for each range, or a single one if the file cannot be read
record QuarantinedOffsets(List<Range> ranges, List<Finding> findings) {

    /// Offsets from `first` (inclusive) to `end` (exclusive).
    record Range(long first, long end) {

        Range {
            if (first < 0 || end < first)
                throw new IllegalArgumentException("invalid offset range: %d to %d".formatted(first, end));
        }

        boolean contains(long offset) {
            return first <= offset && offset < end;
        }
    }

    /// Extension of the files that keep damaged bytes. The name before it is the first damaged offset.
    static final String FILE_EXTENSION = ".quarantined";

    private static final String CHECKPOINT_FILE = "quarantined-offset-checkpoint";

    /// The ranges of a partition that overlap the offsets from `first` (inclusive) to `end` (exclusive).
    static QuarantinedOffsets read(Path partition, long first, long end) throws IOException {
        var file = partition.resolve(CHECKPOINT_FILE);
        var ranges = new ArrayList<Range>();
        try {
            for (var fields : CheckpointFile.read(new LocalDisk(), file, 2)) {
                ranges.add(new Range(Long.parseLong(fields[0]), Long.parseLong(fields[1])));
            }
        } catch (NoSuchFileException _) {
            return new QuarantinedOffsets(List.of(), List.of());
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException | IllegalArgumentException _) {
            return unreadable(file);
        }
        ranges.removeIf(range -> range.end() <= first || range.first() >= end);
        ranges.sort(Comparator.comparingLong(Range::first));
        return new QuarantinedOffsets(
                List.copyOf(ranges),
                ranges.stream()
                        .map(range -> quarantineFinding(partition, file, range))
                        .toList());
    }

    private static QuarantinedOffsets unreadable(Path file) {
        var message = "cannot be read, so the quarantined offsets are unknown";
        return new QuarantinedOffsets(List.of(), List.of(Finding.error(file, -1, message)));
    }

    private static Finding quarantineFinding(Path partition, Path file, Range range) {
        var keptIn = "%020d%s".formatted(range.first(), FILE_EXTENSION);
        var remains =
                Files.exists(partition.resolve(keptIn)) ? "the damaged bytes are in " + keptIn : "no bytes are left";
        var message = "offsets %d to %d are quarantined: their records were damaged or missing on the disk; %s"
                .formatted(range.first(), range.end() - 1, remains);
        return Finding.error(file, -1, message);
    }

    /// The number of quarantined offsets.
    long count() {
        return ranges.stream().mapToLong(range -> range.end() - range.first()).sum();
    }

    /// Whether all offsets from `from` to `until` are quarantined.
    boolean covers(long from, long until) {
        long at = from;
        for (var range : ranges) if (range.contains(at)) at = range.end();
        return at >= until;
    }

    /// Whether the offsets from `from` to `until` overlap a quarantined range or are adjacent to one.
    boolean touches(long from, long until) {
        return ranges.stream().anyMatch(range -> range.first() <= until && from <= range.end());
    }
}
