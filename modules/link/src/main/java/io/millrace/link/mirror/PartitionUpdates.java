package io.millrace.link.mirror;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the changes of an event loop's mirror partitions to the controller, one command at a time. Holds at most
/// one change of each partition.
final class PartitionUpdates {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionUpdates.class);

    /// Keeps a command well below the size of an entry in the metadata log.
    private static final int MAX_PER_COMMAND = 1_000;

    private final LocalCluster cluster;
    private final SequencedMap<PartitionId, LinkCommand.PartitionUpdate> waiting = new LinkedHashMap<>();
    private boolean isSending;

    PartitionUpdates(LocalCluster cluster) {
        this.cluster = cluster;
    }

    void add(LinkCommand.PartitionUpdate update) {
        waiting.put(update.partition(), update);
    }

    void send() {
        if (isSending || waiting.isEmpty()) return;
        var updates = new ArrayList<LinkCommand.PartitionUpdate>();
        while (updates.size() < MAX_PER_COMMAND && !waiting.isEmpty())
            updates.add(waiting.pollFirstEntry().getValue());
        isSending = true;
        cluster.change(new LinkCommand.UpdateMirrorPartitions(updates)).thenAccept(reply -> {
            isSending = false;
            for (var update : updates) waiting.remove(update.partition(), update);
            if (reply instanceof Result.Failed<?> failure)
                LOG.debug("{} mirror partitions are not changed yet: {}", updates.size(), failure.problem());
        });
    }
}
