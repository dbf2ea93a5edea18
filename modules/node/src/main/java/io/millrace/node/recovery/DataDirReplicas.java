package io.millrace.node.recovery;

import io.millrace.disk.LocalDisk;
import io.millrace.log.directory.AssignmentsFile;
import io.millrace.log.directory.LogDirectory;
import io.millrace.model.PartitionId;
import io.millrace.model.StoredReplicas;
import java.io.IOException;
import java.nio.file.Path;

/// Looks up replicas in the Raft log of a voter, or in the copy of the metadata that any other node keeps.
public final class DataDirReplicas implements StoredReplicas {

    @Override
    public boolean belongsIn(Path dataDir, String topic, int partition) throws IOException {
        var disk = new LocalDisk();
        var identity = LogDirectory.identity(dataDir, disk).orElse(null);
        if (identity == null) return false;
        var stored = RecoveryFiles.readImage(dataDir, identity).topic(topic).orElse(null);
        if (stored == null) return false;
        boolean isReplica = stored.partition(partition)
                .filter(state -> state.replicas().contains(identity.nodeId()))
                .isPresent();
        return isReplica && !AssignmentsFile.mentions(disk, dataDir, new PartitionId(stored.id(), partition));
    }
}
