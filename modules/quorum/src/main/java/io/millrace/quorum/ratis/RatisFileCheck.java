package io.millrace.quorum.ratis;

import io.millrace.disk.EditableFile;
import io.millrace.disk.RedundantFile;
import io.millrace.disk.local.LocalDisk;
import io.millrace.quorum.log.SkippedTerms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks what Ratis believes without a check: the set of voters, the term, and that the log has not lost its
/// end.
final class RatisFileCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RatisFileCheck.class);
    private static final Pattern TERM = Pattern.compile("(?m)^term=(\\d{1,18})$");
    private static final Pattern VOTE = Pattern.compile("(?m)^votedFor=[\\w-]*$");

    private final Path segmentDir;
    private final RatisGroupFiles files;
    private final RedundantFile<ByteBuffer> voters;
    private final AppliedIndexFile appliedIndex;
    private final AppliedIndexFile outerIndex;
    private final RaftPeerId self;

    /// @param outerIndex outside the directory of the log, so it stays if that is restored from a copy
    RatisFileCheck(Path groupDir, AppliedIndexFile outerIndex, RaftPeerId self) {
        this.outerIndex = outerIndex;
        this.files = new RatisGroupFiles(groupDir);
        this.segmentDir = groupDir.resolve(RatisGroupFiles.SEGMENTS);
        this.voters = EditableFile.at(new LocalDisk(), files.votersFile(), RatisFileCheck::isConfiguration);
        this.appliedIndex = AppliedIndexFile.in(groupDir);
        this.self = self;
    }

    /// Repairs what other files tell, before Ratis opens the files.
    ///
    /// @throws IOException also when entries are lost, and there is no other voter that has them
    void run() throws IOException {
        if (!Files.isDirectory(segmentDir)) return;
        voters.repair();
        var snapshot = lastInSnapshot();
        // a power failure can leave the first version incomplete; until a snapshot is taken, the log has all voters
        if (snapshot.getIndex() < 0 && !isConfiguration(files.voters())) Files.deleteIfExists(voters.path());
        if (Files.exists(voters.path()) && !isConfiguration(files.voters()))
            throw new IOException(voters.path() + " is corrupt: restore it from a copy, or from another voter");
        files.updateVoters(voters.read().backup().map(ByteBuffer::array).orElse(new byte[0]));
        boolean isRestored = !files.hasOtherVoters(self) && checkSegments(snapshot.getIndex()) < outerIndex.read();
        long lastTerm = Math.max(snapshot.getTerm(), lastTermInSegments());
        if (isRestored && lastTerm > 0) skipTerms(lastTerm);
        else repairTerm(lastTerm);
    }

    /// The index that an earlier process has applied; -1 if it is unknown.
    long lastApplied() throws IOException {
        return appliedIndex.read();
    }

    /// The entries up to `index` are committed, and on the disk.
    void onApplied(long index) {
        appliedIndex.write(index);
        outerIndex.write(index);
    }

    /// Ratis has written a set of voters.
    void onVotersWritten() {
        try {
            voters.writeBackup(ByteBuffer.wrap(files.voters()));
        } catch (IOException e) {
            LOG.warn("{} has no backup until the next start: {}", voters.path(), e.toString());
        }
    }

    private static boolean isConfiguration(byte[] content) {
        try {
            return LogEntryProto.parseFrom(content).hasConfigurationEntry();
        } catch (IOException _) {
            return false;
        }
    }

    /// [RatisGroupFiles] finds out whether the snapshot can be used.
    private TermIndex lastInSnapshot() throws IOException {
        var snapshots = Files.isDirectory(files.snapshotDirectory())
                ? RatisSnapshotFile.listIn(files.snapshotDirectory())
                : List.<RatisSnapshotFile>of();
        return snapshots.isEmpty()
                ? TermIndex.valueOf(0, -1)
                : snapshots.getFirst().last();
    }

    private long lastTermInSegments() throws IOException {
        for (var segment : files.segments().reversed()) {
            var entries = segment.readEntries();
            if (!entries.isEmpty()) return entries.getLast().getTerm();
        }
        return 0;
    }

    /// Returns the index of the last entry.
    private long checkSegments(long snapshotIndex) throws IOException {
        long last = snapshotIndex;
        for (var segment : files.segments()) {
            if (last >= 0 && segment.first() > last + 1) throw lost(fileWithEntries(last + 1, segment.first() - 1), "");
            long lastInSegment = segment.first() + segment.readEntries().size() - 1;
            if (!segment.isOpen() && lastInSegment < segment.last()) throw lost(segment.path(), "");
            last = Math.max(last, lastInSegment);
        }
        var open = files.segments().stream()
                .filter(RatisSegment::isOpen)
                .map(RatisSegment::path)
                .findFirst();
        requireApplied(last, open.orElse(segmentDir.resolve("log_inprogress_" + (last + 1))));
        return last;
    }

    /// The segment of missing entries may have been purged for a snapshot that is missing now.
    private Path fileWithEntries(long first, long last) throws IOException {
        return RatisSnapshotFile.missingIn(files.snapshotDirectory()).stream()
                .findFirst()
                .orElse(segmentDir.resolve("log_%d-%d".formatted(first, last)));
    }

    private void requireApplied(long last, Path file) throws IOException {
        long applied = appliedIndex.read();
        if (applied > last)
            throw lost(
                    file,
                    ", or delete %s to go on without the last %d changes to topics, settings and users"
                            .formatted(appliedIndex.path(), applied - last));
    }

    private static IOException lost(Path file, String alternative) {
        return new IOException(
                "%s is missing, corrupt or out of date, and no other voter has this metadata. No record was deleted. Restore the file from a copy%s"
                        .formatted(file, alternative));
    }

    /// The term is never before that of the last entry. Whom this node voted for in that term is lost with the
    /// file, so it counts as having voted for itself.
    private void repairTerm(long lastTerm) throws IOException {
        var file = termFile();
        var text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        var stored = TERM.matcher(text);
        long term = stored.find() ? Long.parseLong(stored.group(1)) : -1;
        boolean isAscii = StandardCharsets.US_ASCII.newEncoder().canEncode(text);
        if (lastTerm == 0 || (term >= lastTerm && isAscii && VOTE.matcher(text).find())) return;
        LOG.warn("{} is missing, corrupt or out of date: it is restored from the log", file);
        writeTerm(Math.max(term, lastTerm));
    }

    /// The partitions have leader epochs and producer ids that this log has forgotten. If a new producer got such
    /// an id, its records would be dropped as duplicates.
    private void skipTerms(long lastTerm) throws IOException {
        LOG.warn(
                "{} is older than the rest of the data directory: repeat the latest changes of topics, settings, users and ACLs",
                segmentDir);
        writeTerm(SkippedTerms.after(lastTerm, System.currentTimeMillis()));
    }

    private void writeTerm(long term) throws IOException {
        RatisSnapshotFile.writeAtomically(
                termFile(), "term=%d\nvotedFor=%s\n".formatted(term, self).getBytes(StandardCharsets.UTF_8));
    }

    private Path termFile() {
        return segmentDir.resolve("raft-meta");
    }
}
