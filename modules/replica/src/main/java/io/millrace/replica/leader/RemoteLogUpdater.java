package io.millrace.replica.leader;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand.RemoteLogChange;
import io.millrace.metadata.command.StoreCommand.UpdateRemoteLogs;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the controller to change the remote logs of the partitions that a shard leads, and repeats each change
/// until the image shows its outcome. A response decides nothing: a command that timed out may still be applied.
/// Changes of one event loop iteration go into one command. Belongs to the shard's loop.
///
/// A partition has at most one change of its start and one of its objects.
public final class RemoteLogUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteLogUpdater.class);
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MAX_CHANGES_PER_COMMAND = 1_000;

    private record Key(PartitionId partition, int leaderEpoch, boolean isReplacement) {}

    private static final class Pending {

        private final Promise<Boolean> outcome = new Promise<>();
        private RemoteLogChange change;
        private boolean isSent;

        Pending(RemoteLogChange change) {
            this.change = change;
        }
    }

    private final ShardContext context;
    private final Loop loop;
    private final Supplier<ClusterImage> image;
    private final Map<Key, Pending> pending = new LinkedHashMap<>();
    private boolean isSending;
    private boolean isRetryScheduled;

    public RemoteLogUpdater(ShardContext context, Loop loop, Supplier<ClusterImage> image) {
        this.context = context;
        this.loop = loop;
        this.image = image;
    }

    /// @return true when the image has the change; false when its leader epoch is over, whatever became of it
    public Promise<Boolean> submit(RemoteLogChange change) {
        var key = new Key(change.partition(), change.leaderEpoch(), change.replacement() != null);
        var known = outcome(change);
        if (known.isPresent()) return Promise.completed(known.get());
        var entry = pending.computeIfAbsent(key, _ -> new Pending(change));
        if (change.startOffset() > entry.change.startOffset()) {
            entry.change = change;
            entry.isSent = false;
        }
        if (!isSending && !entry.isSent) {
            isSending = true;
            loop.atIterationEnd(this::send);
        }
        return entry.outcome;
    }

    /// Whether other objects may be committed for a partition at any moment.
    public boolean isReplacing(PartitionId partition, int leaderEpoch) {
        return !pending.isEmpty() && pending.containsKey(new Key(partition, leaderEpoch, true));
    }

    /// The shard has a new image.
    public void onImage() {
        if (pending.isEmpty()) return;
        var decided = new ArrayList<Runnable>();
        pending.values()
                .removeIf(entry -> outcome(entry.change)
                        .map(isApplied -> decided.add(() -> entry.outcome.complete(isApplied)))
                        .orElse(false));
        decided.forEach(Runnable::run);
    }

    /// Within a leader epoch only this node replaces objects, so a later version is that of the change.
    private Optional<Boolean> outcome(RemoteLogChange change) {
        boolean isSameEpoch = image.get()
                .partition(change.partition())
                .filter(state -> state.leaderEpoch() == change.leaderEpoch())
                .isPresent();
        if (!isSameEpoch) return Optional.of(false);
        var log = image.get().remoteLogs().of(change.partition());
        var replacement = change.replacement();
        boolean isApplied = replacement == null
                ? log.startOffset() >= change.startOffset()
                : log.version() > replacement.expectedVersion();
        return isApplied ? Optional.of(true) : Optional.empty();
    }

    private void send() {
        var unsent = pending.values().stream()
                .filter(entry -> !entry.isSent)
                .limit(MAX_CHANGES_PER_COMMAND)
                .toList();
        isSending = !unsent.isEmpty();
        if (!isSending) {
            scheduleRetry();
            return;
        }
        unsent.forEach(entry -> entry.isSent = true);
        var changes = unsent.stream().map(entry -> entry.change).toList();
        context.peers()
                .sendCommand(new UpdateRemoteLogs(context.nodeId(), changes), loop)
                .thenAccept(response -> {
                    if (response instanceof ControllerResponse.Refused)
                        LOG.debug("{} remote logs were not changed: {}", changes.size(), response);
                    send();
                });
    }

    private void scheduleRetry() {
        if (isRetryScheduled || pending.isEmpty()) return;
        isRetryScheduled = true;
        loop.schedule(RETRY_DELAY_NS, () -> {
            isRetryScheduled = false;
            pending.values().forEach(entry -> entry.isSent = false);
            if (!isSending) send();
        });
    }
}
