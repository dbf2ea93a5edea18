package io.millrace.model;

import java.io.IOException;
import java.nio.file.Path;

/// Tells which replicas belong in a data directory, according to the metadata that is stored there. The files of
/// the partitions cannot tell that: a partition gets its directory with its first record.
///
/// The command line finds the node's implementation with a [java.util.ServiceLoader].
public interface StoredReplicas {

    /// Whether the node has a replica of this partition, and has not placed it in another log directory. False if
    /// there is no readable metadata. Writes nothing, so the node may be running.
    boolean belongsIn(Path dataDir, String topic, int partition) throws IOException;
}
