package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.StateBatches;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore.Change;
import io.millrace.rpc.BrokerClient.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The writes of one event loop to share coordinators.
///
/// A partition has at most one write on its way, so a repeated one never arrives after a later one. The changes
/// that arrive meanwhile are sent together. A node gets one request at a time for each group, with the changes of
/// all partitions that wait for it.
final class ShareStateWrites {

    /// The most changes of a partition that may wait; further ones are refused with a retriable error. The changes
    /// are about records that are in use, whose number is limited too.
    private static final int MAX_WAITING = 10_000;

    private static final int MAX_PARTITIONS_PER_REQUEST = 500;
    private static final int MAX_BATCHES_PER_REQUEST = 50_000;

    /// Version 1 has the number of complete records.
    private static final int VERSION = 1;

    /// The first channel for writes; requests about single partitions use those below.
    private static final int FIRST_CHANNEL = 100_000;

    /// Groups with different channels do not wait for each other.
    private static final int CHANNELS = 8;

    private record Destination(int node, String group) {}

    private record Pending(Change change, long deadlineNs, Promise<Errors> result) {}

    /// The changes of one partition.
    private static final class PartitionWrites {

        private final SharePartition partition;
        private final ArrayDeque<Pending> waiting = new ArrayDeque<>();

        /// Those whose combination is being sent; empty between two requests.
        private final List<Pending> sent = new ArrayList<>();

        private PartitionWrites(SharePartition partition) {
            this.partition = partition;
        }

        /// Combines the next changes of the same writer. If the last request has to be repeated, those in it.
        private Change take() {
            if (sent.isEmpty()) {
                sent.add(waiting.remove());
                while (!waiting.isEmpty() && isSameWriter(waiting.element().change())) sent.add(waiting.remove());
            }
            var first = sent.getFirst().change();
            if (sent.size() == 1) return first;
            long startOffset = first.startOffset();
            var batches = StateBatches.merge(List.of(), first.batches());
            var progress = first.progress();
            for (var pending : sent.subList(1, sent.size())) {
                progress = progress.with(pending.change().progress());
                startOffset = Math.max(startOffset, pending.change().startOffset());
                batches = StateBatches.merge(batches, pending.change().batches());
            }
            int completeCount = sent.getLast().change().completeCount();
            return new Change(first.epoch(), first.leaderEpoch(), startOffset, completeCount, batches, progress);
        }

        private boolean isSameWriter(Change next) {
            var first = sent.getFirst().change();
            return first.epoch() == next.epoch() && first.leaderEpoch() == next.leaderEpoch();
        }
    }

    private final ShareStateClient client;
    private final Map<SharePartition, PartitionWrites> partitions = new HashMap<>();

    /// The partitions that wait for a request to this node. An entry exists while a request is on its way or about
    /// to be sent.
    private final Map<Destination, ArrayDeque<PartitionWrites>> queues = new HashMap<>();

    ShareStateWrites(ShareStateClient client) {
        this.client = client;
    }

    /// Writes a change; completes when it is committed or refused.
    Promise<Errors> write(SharePartition partition, Change change) {
        var writes = partitions.get(partition);
        var pending = new Pending(change, client.deadlineNs(), new Promise<>());
        boolean isFull = writes != null && writes.waiting.size() >= MAX_WAITING;
        if (isFull || client.isOver(pending.deadlineNs())) return Promise.completed(Errors.COORDINATOR_NOT_AVAILABLE);
        if (writes != null) {
            writes.waiting.add(pending);
        } else {
            var first = new PartitionWrites(partition);
            first.waiting.add(pending);
            partitions.put(partition, first);
            enqueue(first);
        }
        return pending.result();
    }

    /// Adds a partition to the queue of its coordinator's node.
    private void enqueue(PartitionWrites writes) {
        var coordinator = client.coordinator(writes.partition);
        if (coordinator.isEmpty()) {
            onResult(writes, Errors.COORDINATOR_NOT_AVAILABLE);
            return;
        }
        var destination = new Destination(coordinator.get().node(), writes.partition.group());
        var queue = queues.get(destination);
        if (queue == null) {
            queue = new ArrayDeque<>();
            queues.put(destination, queue);
            client.atIterationEnd(() -> sendNext(destination));
        }
        queue.add(writes);
    }

    private void sendNext(Destination destination) {
        var queue = queues.get(destination);
        if (queue == null) return;
        if (queue.isEmpty()) {
            queues.remove(destination);
            return;
        }
        var sent = new ArrayList<PartitionWrites>();
        var changes = new LinkedHashMap<SharePartition, Change>();
        int batches = 0;
        while (!queue.isEmpty() && sent.size() < MAX_PARTITIONS_PER_REQUEST && batches < MAX_BATCHES_PER_REQUEST) {
            var writes = queue.remove();
            var change = writes.take();
            sent.add(writes);
            changes.put(writes.partition, change);
            batches += change.batches().size();
        }
        int channel = FIRST_CHANNEL + Math.floorMod(destination.group().hashCode(), CHANNELS);
        var request = ShareStateMessages.request(destination.group(), changes);
        client.send(destination.node(), channel, ApiKeys.WRITE_SHARE_GROUP_STATE, VERSION, request)
                .thenAccept(outcome -> {
                    var codes = outcome instanceof Outcome.Response(WriteShareGroupStateResponseData response)
                            ? ShareStateMessages.errorCodes(destination.group(), response)
                            : Map.<SharePartition, Errors>of();
                    for (var writes : sent)
                        onResult(writes, codes.getOrDefault(writes.partition, Errors.COORDINATOR_NOT_AVAILABLE));
                    sendNext(destination);
                });
    }

    /// Repeats the request, or continues with the partition's next changes before the callers hear of the result,
    /// since they may write again.
    private void onResult(PartitionWrites writes, Errors code) {
        var first = writes.sent.isEmpty() ? writes.waiting.element() : writes.sent.getFirst();
        if (client.mustRetry(writes.partition, code, first.deadlineNs())) {
            client.schedule(() -> enqueue(writes));
            return;
        }
        if (writes.sent.isEmpty()) writes.sent.add(writes.waiting.remove());
        var completed = List.copyOf(writes.sent);
        writes.sent.clear();
        var expired = new ArrayList<Pending>();
        while (!writes.waiting.isEmpty()
                && client.isOver(writes.waiting.element().deadlineNs())) expired.add(writes.waiting.remove());
        if (writes.waiting.isEmpty()) partitions.remove(writes.partition);
        else enqueue(writes);
        completed.forEach(pending -> pending.result().complete(code));
        expired.forEach(pending -> pending.result().complete(Errors.COORDINATOR_NOT_AVAILABLE));
    }
}
