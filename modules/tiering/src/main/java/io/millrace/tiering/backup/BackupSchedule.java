package io.millrace.tiering.backup;

import io.millrace.metadata.controller.ControllerResponse;
import io.millrace.metadata.controller.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.StoreClock;
import io.millrace.store.ObjectBody;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances the [StoreClock], and backs the metadata up at each tick. The active node with the lowest id does
/// that; if two nodes take themselves for it, no harm is done.
///
/// Invariant: [StoreClock#backupMs] is the time in an image whose backup is complete in the store. Deletions rely
/// on that.
public final class BackupSchedule {

    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);

    private final StoreAccess access;
    private boolean isBackingUp;
    private boolean isFailing;

    public BackupSchedule(StoreAccess access) {
        this.access = access;
    }

    /// Advances the clock, and starts a backup unless the last one still runs.
    public void tick() {
        advance(new StoreClock(Math.max(1, access.time().nowMs()), 0, 0));
        if (!isBackingUp && access.check().mayWrite()) backUp(access.image());
    }

    private void backUp(ClusterImage image) {
        isBackingUp = true;
        long wallMs = access.context().clock().wallMs();
        var encoded =
                access.onFileThread(() -> StoreResult.of(ObjectBody.of(MetadataRecordCodec.encode(image.records()))));
        StoreResult.then(encoded, body -> access.store().put(ObjectKeys.BACKUPS + "metadata", body, access.loop()))
                .thenAccept(result -> {
                    isBackingUp = false;
                    if (result instanceof StoreResult.Failed<Boolean>(var failure)) {
                        if (!isFailing) LOG.warn("the metadata could not be backed up: {}", failure.message());
                    } else {
                        advance(new StoreClock(0, image.remoteLogs().clock().nowMs(), wallMs));
                    }
                    isFailing = result instanceof StoreResult.Failed<Boolean>;
                });
    }

    /// A command that fails is made up for by the next tick.
    private void advance(StoreClock clock) {
        access.context()
                .peers()
                .sendCommand(new StoreCommand.AdvanceStoreClock(clock), access.loop())
                .thenAccept(response -> {
                    if (response instanceof ControllerResponse.Refused)
                        LOG.debug("the clock of the store was not advanced: {}", response);
                });
    }
}
