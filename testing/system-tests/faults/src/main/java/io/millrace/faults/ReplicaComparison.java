package io.millrace.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Compares the replicas of a partition, byte by byte.
final class ReplicaComparison {

    private ReplicaComparison() {}

    /// The end offset of each replica; -1 if a node has no replica.
    static List<Long> endOffsets(List<Path> partitionDirs) throws IOException {
        var ends = new ArrayList<Long>();
        for (var partitionDir : partitionDirs)
            ends.add(Files.isDirectory(partitionDir) ? LogFileReader.endOffset(partitionDir) : -1);
        return ends;
    }

    /// Compares the replicas up to the smallest end offset. Returns the first difference, or an empty string.
    ///
    /// @param partitionDirs the partition directory on each node
    static String firstDifference(List<Path> partitionDirs) throws IOException {
        var replicas = new ArrayList<LogFileReader>();
        try {
            for (var partitionDir : partitionDirs) replicas.add(new LogFileReader(partitionDir));
            while (true) {
                var batches = new ArrayList<LogFileBatch>();
                for (var replica : replicas) {
                    var batch = replica.next();
                    if (batch == null) return "";
                    batches.add(batch);
                }
                for (var batch : batches) {
                    if (!batch.isValid() || !batch.isSameAs(batches.getFirst())) return batches.toString();
                }
            }
        } finally {
            for (var replica : replicas) replica.close();
        }
    }
}
