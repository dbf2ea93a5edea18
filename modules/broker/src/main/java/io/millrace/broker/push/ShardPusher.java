package io.millrace.broker.push;

import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame.FileRegion;
import io.millrace.replica.Shard;
import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.PushMessage;
import io.millrace.rpc.replication.PushedPartition;
import io.millrace.rpc.replication.ReplicationStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Pushes the partitions of one shard to one follower: what is written in an event loop iteration goes into one
/// frame at its end. Idle partitions cost nothing. Belongs to the shard's loop.
final class ShardPusher {

    /// A frame ends with the partition that makes it this large. The follower has a whole frame in memory.
    private static final int MAX_FRAME_BYTES = 1 << 20;

    /// New high watermarks go with the next records. If there are none for this long, they get a frame of their
    /// own.
    private static final long HIGH_WATERMARK_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(25);

    /// While a dead follower holds up the commits of thousands of partitions, they are checked in turns.
    private static final int MAX_CHECKS_PER_PUSH = 256;

    private final Shard owner;
    private final FollowerStream stream;
    private final int node;
    private final long brokerEpoch;
    private final Map<Long, Subscription> subscriptions = new LinkedHashMap<>();
    private final SequencedSet<Subscription> due = new LinkedHashSet<>();

    /// The follower has records of these partitions that it does not know to be committed.
    private final SequencedSet<Subscription> uncommitted = new LinkedHashSet<>();

    private long unacknowledgedBytes;
    private boolean isPushScheduled;
    private Loop.@Nullable Timer highWatermarkTimer;

    ShardPusher(Shard owner, FollowerStream stream, int node, long brokerEpoch) {
        this.owner = owner;
        this.stream = stream;
        this.node = node;
        this.brokerEpoch = brokerEpoch;
    }

    Shard owner() {
        return owner;
    }

    void apply(FollowerReport.Change change) {
        // null also if this leader has ended the subscription, and the follower does not know that yet
        var subscription = subscriptions.get(change.subscription());
        switch (change) {
            case FollowerReport.Subscribe request -> {
                var added = new Subscription(owner, node, brokerEpoch, request, this::onChange);
                subscriptions.put(request.subscription(), added);
                onChange(added);
            }
            case FollowerReport.Progress progress -> {
                if (subscription != null) subscription.onProgress(progress);
            }
            case FollowerReport.Unsubscribe _ -> {
                if (subscription != null) remove(subscription);
            }
        }
    }

    private void onChange(Subscription subscription) {
        due.add(subscription);
        schedulePush();
    }

    void onAcknowledged(int windowBytes) {
        unacknowledgedBytes -= windowBytes;
        if (!due.isEmpty()) schedulePush();
    }

    private void schedulePush() {
        if (isPushScheduled) return;
        isPushScheduled = true;
        owner.loop().atIterationEnd(this::push);
    }

    private void push() {
        isPushScheduled = false;
        checkHighWatermarks(MAX_CHECKS_PER_PUSH);
        try {
            while (!due.isEmpty() && unacknowledgedBytes < ReplicationStream.WINDOW_BYTES) pushFrame();
        } catch (RuntimeException e) {
            stream.disconnect("a frame could not be pushed"); // positions have moved past it
            throw e;
        }
        if (highWatermarkTimer != null) highWatermarkTimer.cancel();
        highWatermarkTimer =
                uncommitted.isEmpty() ? null : owner.loop().schedule(HIGH_WATERMARK_DELAY_NS, this::onIdle);
    }

    private void onIdle() {
        checkHighWatermarks(uncommitted.size());
        schedulePush();
    }

    private void checkHighWatermarks(int maxCount) {
        for (int i = Math.min(maxCount, uncommitted.size()); i > 0; i--) {
            var subscription = uncommitted.getFirst();
            uncommitted.addLast(subscription);
            if (subscription.hasNewHighWatermark()) due.add(subscription);
        }
    }

    private void pushFrame() {
        var entries = new ArrayList<PushedPartition<FileRegion>>();
        int bytes = 0;
        while (!due.isEmpty() && bytes < MAX_FRAME_BYTES) {
            var subscription = due.removeFirst();
            var entry = subscription.next();
            entries.add(entry);
            bytes += PushMessage.ENTRY_BYTES;
            switch (entry) {
                case PushedPartition.Ended<FileRegion> _ -> remove(subscription);
                case PushedPartition.Records<FileRegion> pushed -> {
                    if (pushed.records() != null) bytes += pushed.records().remainingBytes();
                    if (pushed.highWatermark() < pushed.endOffset()) uncommitted.add(subscription);
                    else uncommitted.remove(subscription);
                }
            }
        }
        unacknowledgedBytes += PushMessage.windowBytes(bytes);
        stream.send(this, PushMessage.encode(entries), bytes);
    }

    private void remove(Subscription subscription) {
        subscription.close();
        subscriptions.remove(subscription.number());
        due.remove(subscription);
        uncommitted.remove(subscription);
    }

    void close() {
        List.copyOf(subscriptions.values()).forEach(this::remove);
    }
}
