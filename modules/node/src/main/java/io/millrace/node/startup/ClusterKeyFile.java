package io.millrace.node.startup;

import io.millrace.disk.EditableFile;
import io.millrace.disk.local.LocalDisk;
import io.millrace.model.UserText;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// The file `cluster.key` in the data directory. It contains the cluster's key, and whether this node started the
/// cluster or joined it.
///
/// Only the owner can read the file, because the key permits any node to join.
///
/// @param isFirstNode whether this node started the cluster
/// @param nodeId      the id of this node
public record ClusterKeyFile(ClusterKey key, boolean isFirstNode, int nodeId) {

    static final String FILE_NAME = "cluster.key";
    /// How the second line of the file begins: the node started the cluster, or joined it.
    private static final String FIRST = "begun here";
    private static final String JOINED = "joined";
    private static final Pattern MEMBER_LINE = Pattern.compile("(" + FIRST + "|" + JOINED + ") as node (\\d{1,9})");

    /// @return empty if the file does not exist or is empty: for a new node, or one that has lost it
    /// @throws IOException when the file cannot be read, or is malformed
    public static Optional<ClusterKeyFile> read(Path dataDir) throws IOException {
        var file = dataDir.resolve(FILE_NAME);
        if (!Files.exists(file) || Files.size(file) == 0) return Optional.empty();
        try {
            return Optional.of(parse(Files.readAllBytes(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException("%s %s; restore it from a backup".formatted(file, e.getMessage()), e);
        }
    }

    private static ClusterKeyFile parse(byte[] content) throws IOException {
        var lines = UserText.decode(content).lines().toList();
        var matcher = MEMBER_LINE.matcher(lines.size() == 2 ? lines.get(1) : "");
        if (!matcher.matches()) throw new IllegalArgumentException("is malformed: expected a key and a node id");
        return new ClusterKeyFile(
                ClusterKey.parse(lines.getFirst()), matcher.group(1).equals(FIRST), Integer.parseInt(matcher.group(2)));
    }

    /// Restores the file from its backup if it is damaged.
    ///
    /// @param hasToken whether the start has `--token`, which replaces a deleted file, also by another key
    public static void repair(Path dataDir, boolean hasToken) throws IOException {
        var file = dataDir.resolve(FILE_NAME);
        if (!hasToken || Files.exists(file))
            EditableFile.at(new LocalDisk(), file, ClusterKeyFile::isValid).repair();
    }

    private static boolean isValid(byte[] content) {
        try {
            parse(content);
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /// Writes the file atomically, and waits until it is on the disk.
    public void write(Path dataDir) throws IOException {
        var text = key.token() + "\n" + (isFirstNode ? FIRST : JOINED) + " as node " + nodeId + "\n";
        EditableFile.replace(new LocalDisk(), dataDir.resolve(FILE_NAME), text);
    }
}
