package io.millrace.logdir.commit;

import io.millrace.disk.Disk;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.commit.LogCommitState.CommitBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Syncs segments, of which some may have been deleted meanwhile, by retention or with their topic.
final class SegmentSync {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentSync.class);

    private final Disk disk;

    SegmentSync(Disk disk) {
        this.disk = disk;
    }

    /// Makes batches durable in their segments, all at the same time. Needs the [WalLock].
    void syncBatches(List<CommitBatch> batches) throws IOException {
        if (batches.isEmpty()) return;
        var segments = new ArrayList<Path>();
        for (var batch : batches) segments.addAll(batch.segments());
        try {
            disk.syncFiles(segments);
        } catch (TransientDiskException e) {
            LOG.debug("the segments are synced one by one, because some cannot be opened again", e);
            for (var batch : batches) syncOpenFiles(batch);
        }
        for (var batch : batches) {
            if (batch.mayHaveNewFiles()) disk.syncDirectory(batch.log().dir());
            batch.log().onSegmentsSynced(batch.segments());
        }
    }

    /// The log itself has the files open.
    private void syncOpenFiles(CommitBatch batch) throws IOException {
        syncOneByOne(batch.wholeSegments());
        for (var extent : batch.extents()) extent.file().file().sync();
    }

    private void syncOneByOne(Collection<Path> segments) throws IOException {
        for (var segment : segments) disk.syncFiles(List.of(segment));
    }
}
