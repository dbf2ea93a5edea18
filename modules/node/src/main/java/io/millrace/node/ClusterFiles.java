package io.millrace.node;

import io.millrace.disk.local.LocalDisk;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.recovery.Generation;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddressFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The files `cluster.*` of a data directory, with which a node finds its cluster.
final class ClusterFiles {

    private ClusterFiles() {}

    /// Restores damaged files from their backups. Call this before any of them is read.
    static void repair(Path dataDir, JoinOptions joinOptions) throws StartupException {
        // refuses a file, below which every name would count as existing
        if (Files.exists(dataDir)) DataDirSetup.create(dataDir);
        try {
            ClusterKeyFile.repair(dataDir, joinOptions.key().isPresent());
            PeerAddressFile.repair(dataDir.resolve(DataDirSetup.ADDRESS_FILE));
            Generation.repair(new LocalDisk(), dataDir);
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
    }
}
