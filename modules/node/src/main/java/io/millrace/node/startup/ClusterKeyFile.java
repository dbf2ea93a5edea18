package io.millrace.node.startup;

import io.millrace.disk.EditableFile;
import io.millrace.disk.local.LocalDisk;
import io.millrace.model.UserText;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The file `cluster.key` in the data directory. It contains the cluster's key, and whether this node started the
/// cluster or joined it.
///
/// Only the owner can read the file, because the key permits any node to join.
///
/// @param isFirstNode whether this node started the cluster
/// @param nodeId      the id of this node
/// @param next        the key that is to replace `key`; null unless the token is being replaced
/// @param replaced    the ids of the keys that this node has had before
public record ClusterKeyFile(
        ClusterKey key,
        boolean isFirstNode,
        int nodeId,
        @Nullable ClusterKey next,
        List<Uuid> replaced) {

    static final String FILE_NAME = "cluster.key";
    /// How the second line of the file begins: the node started the cluster, or joined it.
    private static final String FIRST = "begun here";
    private static final String JOINED = "joined";
    private static final Pattern MEMBER_LINE = Pattern.compile("(" + FIRST + "|" + JOINED + ") as node (\\d{1,9})");

    /// How the further lines begin.
    private static final String NEXT = "next ";

    private static final String REPLACED = "replaced ";

    /// Of a node that has never had another key.
    public ClusterKeyFile(ClusterKey key, boolean isFirstNode, int nodeId) {
        this(key, isFirstNode, nodeId, null, List.of());
    }

    /// The key in use, and the next key if there is one.
    public List<ClusterKey> keys() {
        return next == null ? List.of(key) : List.of(key, next);
    }

    /// Whether this node has the key, or has had it.
    public boolean knows(ClusterKey other) {
        return keys().contains(other) || replaced.contains(other.id());
    }

    public ClusterKeyFile withNext(ClusterKey announced) {
        return new ClusterKeyFile(key, isFirstNode, nodeId, announced, replaced);
    }

    /// The next key is in use, and only the id of the former key remains.
    public ClusterKeyFile switched() {
        var former = Stream.concat(replaced.stream(), Stream.of(key.id())).toList();
        return new ClusterKeyFile(keys().getLast(), isFirstNode, nodeId, null, former);
    }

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
        var matcher = MEMBER_LINE.matcher(lines.size() >= 2 ? lines.get(1) : "");
        if (!matcher.matches()) throw new IllegalArgumentException("is malformed: expected a key and a node id");
        ClusterKey next = null;
        var replaced = new ArrayList<Uuid>();
        for (var line : lines.subList(2, lines.size())) {
            if (line.startsWith(NEXT)) next = ClusterKey.parse(line.substring(NEXT.length()));
            else if (line.startsWith(REPLACED)) replaced.add(Uuid.fromString(line.substring(REPLACED.length())));
            else throw new IllegalArgumentException("is malformed: it has an unknown line");
        }
        return new ClusterKeyFile(
                ClusterKey.parse(lines.getFirst()),
                matcher.group(1).equals(FIRST),
                Integer.parseInt(matcher.group(2)),
                next,
                List.copyOf(replaced));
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
        var lines = new ArrayList<>(List.of(key.token(), (isFirstNode ? FIRST : JOINED) + " as node " + nodeId));
        if (next != null) lines.add(NEXT + next.token());
        for (var id : replaced) lines.add(REPLACED + id);
        EditableFile.replace(new LocalDisk(), dataDir.resolve(FILE_NAME), String.join("\n", lines) + "\n");
    }
}
