package io.millrace.node.restore;

import io.millrace.config.ConfigValues;
import io.millrace.json.Json;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.node.startup.AccessControlCheck;
import io.millrace.node.startup.StartupException;
import java.util.ArrayList;

/// What a restore would bring back. Only reads the store, and does not look at the data directory.
public final class DryRun {

    private final Restore.Prepared prepared;

    private DryRun(Restore.Prepared prepared) {
        this.prepared = prepared;
    }

    /// @param settings name an object store
    public static DryRun of(ConfigValues settings, RestoreOptions options, Clock clock, Pause pause)
            throws StartupException, InterruptedException {
        try (var source = BackupSource.open(settings, clock, pause)) {
            var found = source.find(options.atMs(), settings);
            AccessControlCheck.check(settings, found.backup().image());
            return new DryRun(Restore.plan(source, found, settings, options.key()));
        }
    }

    /// The report of the restore.
    public String text() {
        return prepared.report() + "this was a dry run: nothing was changed";
    }

    /// The same as one JSON document, with the offsets of each partition.
    public String json() {
        var backup = prepared.plan().backup();
        var partitions = new ArrayList<Object>();
        for (var topic : backup.image().topics())
            for (int index = 0; index < topic.partitions().size(); index++) {
                var log = prepared.plan().logs().get(new PartitionId(topic.id(), index));
                if (log != null)
                    partitions.add(Json.object(
                            "topic",
                            topic.name(),
                            "partition",
                            index,
                            "startOffset",
                            log.remote().startOffset(),
                            "endOffset",
                            log.remote().endOffset(),
                            "warnings",
                            log.warnings()));
            }
        return Json.toJson(Json.object(
                "clusterId",
                backup.image().clusterId(),
                "backupMs",
                backup.wallMs(),
                "partitions",
                partitions,
                "report",
                prepared.report().lines().map(String::strip).toList()));
    }
}
