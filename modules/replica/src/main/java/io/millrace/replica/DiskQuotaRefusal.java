package io.millrace.replica;

import static io.millrace.model.NameText.shellWord;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicPrefixes;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult.Refused;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Refuses new records for topics that exceed a disk quota. Clients do not send them again: retention may take
/// hours to free space.
final class DiskQuotaRefusal {

    private DiskQuotaRefusal() {}

    /// Null if the topic exceeds no quota. Called for each batch, so it must be fast while no quota is exceeded.
    ///
    /// A dead-letter topic counts for the quotas of its sources, so they limit what clients write to it. Nodes go
    /// on writing dead letters: otherwise groups could not get past them.
    static @Nullable Refused find(ClusterImage image, Partition partition, AppendOptions options) {
        var accessControl = image.accessControl();
        var exceeded = accessControl.exceededDiskQuotas();
        if (exceeded.isEmpty()) return null;
        var prefixes = exceeded.of(partition.topic());
        if (prefixes.isEmpty() && !options.isFromNode()) prefixes = ofSources(exceeded, image, partition);
        if (prefixes.isEmpty()) return null;
        var prefix = prefixes.getFirst();
        return new Refused(
                Errors.POLICY_VIOLATION,
                ("The topics that begin with %s take more than their disk quota of %d bytes. Delete records or topics, or"
                                + " wait until retention does; an administrator raises the quota with: millrace quota set"
                                + " %s=... --prefix %s")
                        .formatted(
                                prefix,
                                DiskQuota.limit(accessControl.quotas(), prefix),
                                DiskQuota.NAME,
                                shellWord(prefix)));
    }

    private static List<String> ofSources(TopicPrefixes prefixes, ClusterImage image, Partition partition) {
        var sources = image.provenance().deadLetterSources(partition.id().topicId());
        if (sources.all().isEmpty()) return List.of();
        return sources.chargedTopics().stream()
                .flatMap(source -> prefixes.of(source).stream())
                .toList();
    }
}
