package io.millrace.node.recovery;

import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.AssignmentsFile;
import io.millrace.log.directory.LogDirectory;
import io.millrace.logdir.PartitionName;
import io.millrace.model.PartitionId;
import io.millrace.model.StoredReplicas;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/// Looks up replicas in the Raft log of a voter, or in the copy of the metadata that any other node keeps.
public final class DataDirReplicas implements StoredReplicas {

    @Override
    public Set<String> namesIn(String dataDir) throws IOException {
        var disk = new LocalDisk();
        var dir = Path.of(dataDir);
        var identity = LogDirectory.identity(dir, disk).orElseThrow(() -> new IOException(dir + " belongs to no node"));
        var placed = AssignmentsFile.readPartitions(disk, dir);
        var names = new TreeSet<String>();
        for (var topic : RecoveryFiles.readImage(dir, identity).topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                if (topic.partitions().get(index).replicas().contains(identity.nodeId())
                        && !placed.contains(new PartitionId(topic.id(), index)))
                    names.add(new PartitionName(topic.name(), index).directoryName());
            }
        }
        return names;
    }
}
