package io.millrace.model;

import java.io.IOException;
import java.util.Set;

/// Tells which replicas belong in a data directory, according to the metadata that is stored there. The files of
/// the partitions cannot tell that: a partition gets its directory with its first record.
///
/// The command line finds the node's implementation with a [java.util.ServiceLoader].
public interface StoredReplicas {

    /// The directory names, such as `orders-0`, of the node's replicas that it has not placed in another log
    /// directory. Empty if `dataDir` has no metadata. Writes nothing, so the node may be running.
    ///
    /// @throws IOException when the metadata is damaged, or this user may not read it
    Set<String> namesIn(String dataDir) throws IOException;
}
