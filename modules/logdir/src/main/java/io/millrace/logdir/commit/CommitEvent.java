package io.millrace.logdir.commit;

import io.millrace.logdir.commit.LogCommitState.CommitBatch;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/// For the flight recorder (docs/operate/latency.md). Create it only once the recorder is initialized: loading an
/// event class starts the recorder's machinery.
@Name("millrace.Commit")
@Label("Commit")
@Description("Appends of a log directory are made durable")
@Category("Millrace")
@StackTrace(false)
@Threshold("1 ms")
final class CommitEvent extends Event {
    @Label("Log Directory")
    String directory = "";

    @Label("Partitions")
    int partitions;

    @Label("Size")
    @DataAmount
    long bytes;

    CommitEvent() {
        begin();
    }

    void finish(Path logDir, List<CommitBatch> batches) {
        end();
        if (!shouldCommit()) return;
        directory = logDir.toString();
        partitions = batches.size();
        bytes = batches.stream().mapToLong(CommitBatch::bytes).sum();
        commit();
    }
}
