package io.millrace.quorum.ratis;

import io.millrace.quorum.OfflineMetadataLog;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;

/// The files of a metadata log as they are, without a Raft server. Changes nothing, so the log may be open.
public final class RatisLogFiles implements OfflineMetadataLog.Entries {

    private final Path groupDir;
    private final RatisGroupFiles files;

    /// @param dir       the directory of the log
    /// @param clusterId the id that the log was created with
    public RatisLogFiles(Path dir, String clusterId) {
        this.groupDir =
                dir.resolve(RatisMetadataLog.groupId(clusterId).getUuid().toString());
        this.files = new RatisGroupFiles(groupDir);
    }

    /// Whether the directory has a log with this cluster id.
    public boolean exist() {
        return Files.isDirectory(groupDir);
    }

    /// When an entry was appended last, on the wall clock; 0 if there is none.
    public long lastAppendMs() throws IOException {
        var segments = files.segments();
        return segments.isEmpty()
                ? 0
                : Files.getLastModifiedTime(segments.getLast().path()).toMillis();
    }

    /// Ends before the first entry that is missing or damaged.
    @Override
    public long replay(MetadataLog.Reader reader) throws IOException {
        var last = TermIndex.valueOf(0, -1);
        for (var snapshot : RatisSnapshotFile.listIn(files.snapshotDirectory())) {
            if (!snapshot.defect().isEmpty()) continue;
            reader.loadSnapshot(snapshot.index(), Files.readAllBytes(snapshot.path()));
            last = snapshot.last();
            break;
        }
        for (var segment : files.segments()) {
            for (var entry : segment.readEntries()) {
                if (entry.getIndex() != last.getIndex() + 1) continue;
                if (entry.hasStateMachineLogEntry())
                    reader.apply(
                            entry.getIndex(),
                            entry.getStateMachineLogEntry().getLogData().toByteArray());
                last = TermIndex.valueOf(entry);
            }
        }
        return last.getTerm();
    }
}
