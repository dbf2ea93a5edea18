package io.millrace.node.recovery;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import io.millrace.disk.EditableFile;
import io.millrace.rpc.PeerIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies a metadata quorum of a cluster: the original one, or one that a recovery has made.
///
/// The generation is part of the cluster id that nodes present to each other, and of the id of the Raft group.
/// Invariant: nodes of different generations exchange no requests, whatever their release.
///
/// @param number 0 for the original quorum; higher than that of every node that took part in the recovery
/// @param voter  the node that began the quorum as its only voter; -1 for the original quorum
public record Generation(int number, int voter) {

    public static final Generation ORIGINAL = new Generation(0, -1);

    private static final String FILE_NAME = "cluster.recovery";
    private static final String TEXT = "recovery (\\d{1,9}) on node (\\d{1,9})";
    private static final Pattern IN_FILE = Pattern.compile(TEXT);
    private static final Pattern IN_CLUSTER_ID = Pattern.compile(" \\(" + TEXT + "\\)$");

    /// The generation that the node in a data directory belongs to.
    public static Generation read(Disk disk, Path dataDir) throws IOException {
        var file = dataDir.resolve(FILE_NAME);
        if (!disk.exists(file)) return ORIGINAL;
        var text = matcherOf(AtomicTextFile.readBytes(disk, file).array());
        if (!text.matches()) throw new IOException(file + " is malformed: copy it from another node of the cluster");
        return of(text);
    }

    /// Restores the file from its backup if it is damaged.
    public static void repair(Disk disk, Path dataDir) throws IOException {
        var file = dataDir.resolve(FILE_NAME);
        var copies = EditableFile.at(disk, file, content -> matcherOf(content).matches())
                .repair();
        // without the file, this node would count as never recovered
        if (!disk.exists(file)) copies.latestOrThrow();
    }

    private static Matcher matcherOf(byte[] content) {
        return IN_FILE.matcher(new String(content, StandardCharsets.UTF_8).strip());
    }

    /// Writes the file atomically, and waits until it is on the disk. The original generation has no file.
    public void write(Disk disk, Path dataDir) throws IOException {
        if (number > 0) EditableFile.replace(disk, dataDir.resolve(FILE_NAME), this + "\n");
    }

    /// The generation of another node.
    public static Generation of(PeerIdentity node) {
        var text = IN_CLUSTER_ID.matcher(node.clusterId());
        return text.find() ? of(text) : ORIGINAL;
    }

    private static Generation of(Matcher text) {
        return new Generation(Integer.parseInt(text.group(1)), Integer.parseInt(text.group(2)));
    }

    /// The cluster id of another node, without its generation.
    public static String clusterIdOf(PeerIdentity node) {
        return IN_CLUSTER_ID.matcher(node.clusterId()).replaceFirst("");
    }

    /// The cluster id for other nodes and for Raft. Clients see the plain id.
    public String qualify(String clusterId) {
        return number == 0 ? clusterId : "%s (%s)".formatted(clusterId, this);
    }

    @Override
    public String toString() {
        return "recovery " + number + " on node " + voter;
    }
}
