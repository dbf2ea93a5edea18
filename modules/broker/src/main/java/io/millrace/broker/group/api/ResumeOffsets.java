package io.millrace.broker.group.api;

import io.millrace.broker.group.PartitionEnds;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Lets a consumer go on at the start of the log, if its offset is deleted but it has missed nothing: the log
/// starts in the offset's [EmptyRange]. Otherwise it would reset its position, by default to the end, and skip the
/// records that have arrived while it was away. The committed offset stays. Any event loop may use this.
///
/// @param starts finds the first offsets of partitions
record ResumeOffsets(PartitionEnds starts) {

    Promise<GroupResponse> raise(Shard caller, OffsetsFetched fetched) {
        var ids = new LinkedHashMap<FetchedOffset, PartitionId>();
        for (var each : fetched.partitions())
            if (each.offset() != null
                    && each.offset().empty().follows(each.offset().offset()))
                caller.image()
                        .readableTopic(each.topic())
                        .ifPresent(topic -> ids.put(each, new PartitionId(topic.id(), each.partition())));
        if (ids.isEmpty()) return Promise.completed(fetched);
        return starts.find(caller, ids.values())
                .map(found -> new OffsetsFetched(fetched.partitions().stream()
                        .map(each -> ids.containsKey(each) ? raise(each, found.get(ids.get(each))) : each)
                        .toList()));
    }

    /// Waiting for a partition without a leader would hold up the other partitions.
    private static FetchedOffset raise(FetchedOffset fetched, PartitionEnds.@Nullable End start) {
        var stored = Objects.requireNonNull(fetched.offset());
        long next = start != null && start.code() == Errors.NONE
                ? start.offset()
                : stored.empty().resumeOffset(stored.offset());
        if (next <= stored.offset() || next > stored.firstUnread()) return fetched;
        int epoch = stored.leaderEpoch() == CommittedOffset.COPIED ? CommittedOffset.COPIED : -1;
        var raised = new CommittedOffset(
                        next, epoch, stored.metadata(), stored.commitTimeMs(), stored.expireTimeMs(), stored.topicId())
                .with(stored.deleted())
                .with(stored.empty());
        return new FetchedOffset(fetched.topic(), fetched.partition(), raised, fetched.isPending());
    }
}
