package io.millrace.queue.delivery;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore.ReadResult;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Finds out whether the stored state of a group in a partition was replaced since it was read. That happens if the
/// group is deleted or its offsets are reset, while the session of a former member keeps this state in use. Belongs to
/// the loop of the partition.
final class StoredStateCheck {

    private static final long RETRY_DELAY_NS = 100_000_000;

    private final SharePartition key;
    private final int leaderEpoch;
    private final int stateEpoch;
    private final Shard shard;
    private final DeliveryContext context;

    /// Those who wait for the next check.
    private List<Promise<Errors>> waiting = new ArrayList<>();

    private boolean isRunning;
    private boolean isClosed;

    /// @param stateEpoch that of the state that was read
    StoredStateCheck(SharePartition key, int leaderEpoch, int stateEpoch, Shard shard, DeliveryContext context) {
        this.key = key;
        this.leaderEpoch = leaderEpoch;
        this.stateEpoch = stateEpoch;
        this.shard = shard;
        this.context = context;
    }

    /// Completes with NONE if the state was still the stored one after this call, or else with the reason why it must
    /// not be used any more. It never completes after [#close].
    Promise<Errors> run() {
        var promise = new Promise<Errors>();
        waiting.add(promise);
        readNext();
        return promise;
    }

    private void readNext() {
        if (isRunning || isClosed || waiting.isEmpty()) return;
        isRunning = true;
        var checked = waiting;
        waiting = new ArrayList<>();
        context.store().read(shard, key, leaderEpoch).thenAccept(result -> {
            isRunning = false;
            var code = errorOf(result);
            if (StoredStateReader.isTransient(code)) {
                waiting.addAll(checked);
                shard.loop().schedule(RETRY_DELAY_NS, this::readNext);
                return;
            }
            for (var promise : checked) if (!isClosed) promise.complete(code);
            readNext();
        });
    }

    private Errors errorOf(ReadResult result) {
        return switch (result) {
            case ReadResult.Found(var stored) -> stored.epoch() == stateEpoch ? Errors.NONE : Errors.FENCED_STATE_EPOCH;
            case ReadResult.Refused(var code) -> code;
        };
    }

    void close() {
        isClosed = true;
    }
}
