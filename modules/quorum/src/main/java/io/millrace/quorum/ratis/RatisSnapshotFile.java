package io.millrace.quorum.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A snapshot of the metadata, in a file `snapshot.TERM_INDEX`. Its digest is in another file, with `.md5`
/// appended to the name.
///
/// @param last the last entry in the snapshot
record RatisSnapshotFile(Path path, TermIndex last) {

    private static final Logger LOG = LoggerFactory.getLogger(RatisSnapshotFile.class);

    /// The snapshots in a directory, the newest first.
    static List<RatisSnapshotFile> listIn(Path directory) throws IOException {
        var found = new ArrayList<RatisSnapshotFile>();
        try (var paths = Files.newDirectoryStream(directory)) {
            for (var path : paths) {
                var name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(String.valueOf(path.getFileName()));
                if (!name.matches()) continue;
                var last = TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
                found.add(new RatisSnapshotFile(path, last));
            }
        }
        found.sort(Comparator.comparingLong(RatisSnapshotFile::index).reversed());
        return found;
    }

    /// Writes a snapshot. After a crash it is complete, or it has no digest.
    static SingleFileSnapshotInfo write(Path directory, TermIndex last, byte[] snapshot) throws IOException {
        var path = directory.resolve(SimpleStateMachineStorage.getSnapshotFileName(last.getTerm(), last.getIndex()));
        writeAtomically(path, snapshot);
        var digest = digestOf(snapshot);
        MD5FileUtil.saveMD5File(path.toFile(), digest);
        return new SingleFileSnapshotInfo(new FileInfo(path, digest), last);
    }

    /// The snapshots of which only the digest is left. A deletion removes the digest first.
    static List<Path> missingIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) return List.of();
        var missing = new ArrayList<Path>();
        try (var digests = Files.newDirectoryStream(directory, "*.md5")) {
            for (var digest : digests) {
                var snapshot = Path.of(digest.toString().replaceFirst("\\.md5$", ""));
                if (Files.notExists(snapshot)) missing.add(snapshot);
            }
        }
        return missing;
    }

    /// Writes a file. After a crash it has the old content or the new one.
    static void writeAtomically(Path path, byte[] bytes) throws IOException {
        var out = new AtomicFileOutputStream(path.toFile());
        try {
            out.write(bytes);
            out.close();
        } finally {
            out.abort(); // if it could not be written; closing would give the incomplete file its name
        }
    }

    static MD5Hash digestOf(byte[] snapshot) {
        return MD5Hash.newInstance(MD5FileUtil.newMD5().digest(snapshot));
    }

    long index() {
        return last.getIndex();
    }

    /// Why the snapshot cannot be used; empty when it can.
    String defect() {
        try {
            var stored = MD5FileUtil.readStoredMd5ForFile(path.toFile());
            if (stored == null) return "it has no digest";
            return stored.equals(digestOf(Files.readAllBytes(path))) ? "" : "its digest does not match";
        } catch (IOException e) {
            LOG.debug("the snapshot {} cannot be read", path, e);
            return "it cannot be read: " + e.getMessage();
        }
    }

    /// Deletes the snapshot and its digest.
    void delete() throws IOException {
        Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(path.toFile()).toPath());
        Files.delete(path);
    }
}
