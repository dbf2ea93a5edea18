package io.millrace.quorum.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of a Raft group, before Ratis opens them. Ratis gives up at the first one that it cannot use, also
/// when others have the same content. So what a crash or a damaged disk has left is tidied up first.
///
/// The state of the log is a snapshot and all entries after it. A snapshot that cannot be used is passed over, if
/// an older one and the entries after that have everything, or if the log still has all entries.
final class RatisGroupFiles {

    private static final Logger LOG = LoggerFactory.getLogger(RatisGroupFiles.class);

    /// The result of [#repair] when the files have the whole state.
    static final long COMPLETE = -1;

    /// The names that Ratis gives to the directories of a group.
    static final String SEGMENTS = "current";

    private static final String SNAPSHOTS = "sm";
    private static final String RECEIVED = "tmp";

    private final Path dir;

    /// @param dir the directory of the group; it need not exist
    RatisGroupFiles(Path dir) {
        this.dir = dir;
    }

    /// The directory of the snapshots.
    Path snapshotDirectory() {
        return dir.resolve(SNAPSHOTS);
    }

    /// The segments of the log, ordered by their first index, without superseded segments.
    List<RatisSegment> segments() throws IOException {
        var all = RatisSegment.listIn(dir.resolve(SEGMENTS));
        if (IntStream.range(1, all.size())
                .allMatch(i -> all.get(i - 1).last() < all.get(i).first())) return all;
        var current = new ArrayList<>(all);
        for (var segment : all) for (var other : all) if (segment.isSupersededBy(other)) current.remove(segment);
        return current;
    }

    /// Tidies up, so that Ratis can open the files.
    ///
    /// @return [#COMPLETE]; or when entries are missing, the lowest index of a snapshot that has them. Then
    ///     nothing has been deleted that could be of use
    long repair() throws IOException {
        if (!Files.isDirectory(dir.resolve(SEGMENTS))) return COMPLETE;
        finishInstallation();
        deleteSuperseded();
        var snapshots = RatisSnapshotFile.listIn(snapshotDirectory());
        var defects = snapshots.stream().map(RatisSnapshotFile::defect).toList();
        int newestUsable = defects.indexOf("");
        long restored = newestUsable < 0 ? -1 : snapshots.get(newestUsable).index();
        long newest = snapshots.isEmpty() ? -1 : snapshots.getFirst().index();
        var segments = withoutPurged(segments(), restored);
        long end = endOf(segments);
        long first = segments.isEmpty() ? newest + 1 : segments.getFirst().first();
        if (Math.max(restored, end) < newest) return newest;
        if (first > restored + 1) return first - 1;

        for (int i = 0; i < snapshots.size(); i++) {
            if (defects.get(i).isEmpty()) continue;
            var snapshot = snapshots.get(i);
            LOG.warn(
                    "passed over the metadata snapshot {}, because {}: the log has the same changes",
                    snapshot.path(),
                    defects.get(i));
            snapshot.delete();
        }
        return COMPLETE;
    }

    /// Why the snapshots cannot be used, for a message.
    String defects() throws IOException {
        var found = new ArrayList<String>();
        for (var snapshot : RatisSnapshotFile.listIn(snapshotDirectory())) {
            var defect = snapshot.defect();
            if (!defect.isEmpty()) found.add("%s cannot be used, because %s".formatted(snapshot.path(), defect));
        }
        for (var missing : RatisSnapshotFile.missingIn(snapshotDirectory())) found.add(missing + " is missing");
        return found.isEmpty() ? "there is no snapshot in " + snapshotDirectory() : String.join("; ", found);
    }

    /// Names the segment that is appended to, for a message of Ratis that names no file.
    String describeSegments() throws IOException {
        if (!Files.isDirectory(dir.resolve(SEGMENTS)) || segments().isEmpty()) return "";
        return " (its last segment is " + segments().getLast().path() + ")";
    }

    /// The latest committed set of voters: a configuration entry, encoded. Empty when there is none.
    byte[] voters() throws IOException {
        return Files.exists(votersFile()) ? Files.readAllBytes(votersFile()) : new byte[0];
    }

    /// Replaces the set of voters, if `entry` is a later one.
    void updateVoters(byte[] entry) throws IOException {
        if (LogEntryProto.parseFrom(entry).getIndex()
                <= LogEntryProto.parseFrom(voters()).getIndex()) return;
        RatisSnapshotFile.writeAtomically(votersFile(), entry);
    }

    /// Whether there are voters besides `self`.
    boolean hasOtherVoters(RaftPeerId self) throws IOException {
        return LogEntryProto.parseFrom(voters()).getConfigurationEntry().getPeersList().stream()
                .anyMatch(peer -> !peer.getId().equals(self.toByteString()));
    }

    Path votersFile() {
        return dir.resolve(SEGMENTS).resolve("raft-meta.conf");
    }

    /// The last segment goes first: after a crash, the others still overlap.
    private void deleteSuperseded() throws IOException {
        var current = segments();
        for (var segment : RatisSegment.listIn(dir.resolve(SEGMENTS)).reversed()) {
            if (current.contains(segment)) continue;
            LOG.warn("{} is out of date, and is deleted: another segment has replaced it", segment.path());
            FileUtils.delete(segment.path());
        }
    }

    /// Finishes or undoes the installation of a snapshot of another voter: Ratis moves the directory of the old
    /// snapshots away, and then the new one to its place.
    private void finishInstallation() throws IOException {
        try (var replaced = Files.newDirectoryStream(dir, SNAPSHOTS + ".tmp*")) {
            for (var directory : replaced) {
                if (Files.exists(snapshotDirectory())) FileUtils.deleteFully(directory.toFile());
                else FileUtils.move(directory.toFile(), snapshotDirectory().toFile());
            }
        }
        FileUtils.deleteFully(dir.resolve(RECEIVED).toFile());
        FileUtils.createDirectories(snapshotDirectory());
    }

    /// The segments after the last gap. Ratis deletes segments that are in a snapshot from the last to the first;
    /// a crash can leave the first ones.
    private static List<RatisSegment> withoutPurged(List<RatisSegment> segments, long restored) throws IOException {
        int start = 0;
        for (int i = 1; i < segments.size(); i++) {
            boolean isGap = segments.get(i - 1).isOpen()
                    || segments.get(i - 1).last() + 1 < segments.get(i).first();
            if (isGap && segments.get(i).first() <= restored + 1) start = i;
        }
        for (var purged : segments.subList(0, start)) FileUtils.delete(purged.path());
        return segments.subList(start, segments.size());
    }

    /// The index of the last entry; -1 when there is none.
    private static long endOf(List<RatisSegment> segments) throws IOException {
        if (segments.isEmpty()) return -1;
        var last = segments.getLast();
        return last.isOpen() ? last.first() + last.removeTornEntries() - 1 : last.last();
    }
}
