package io.millrace.replica;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.replica.AppendResult.Refused;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Refuses new records for topics that exceed a disk quota. Clients do not send them again: retention may take
/// hours to free space.
final class DiskQuotaRefusal {

    private DiskQuotaRefusal() {}

    /// Null if the topic exceeds no quota. Called for each batch, so it must be fast while no quota is exceeded.
    static @Nullable Refused find(AccessControlImage accessControl, String topic) {
        var exceeded = accessControl.exceededDiskQuotas();
        if (exceeded.isEmpty()) return null;
        var prefixes = exceeded.of(topic);
        if (prefixes.isEmpty()) return null;
        var prefix = prefixes.getFirst();
        return new Refused(
                Errors.POLICY_VIOLATION,
                ("The topics that begin with %s take more than their disk quota of %d bytes. Delete records or topics, or"
                                + " wait until retention does; an administrator raises the quota with: millrace quota set"
                                + " %s=... --prefix %s")
                        .formatted(prefix, DiskQuota.limit(accessControl.quotas(), prefix), DiskQuota.NAME, prefix));
    }
}
