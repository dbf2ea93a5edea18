package io.millrace.tiering.backup;

import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.image.TopicLock;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/// The [TopicLock]s of this node. Belongs to the first event loop.
///
/// Invariant: a lock that no work of this node uses is released, also if its command has arrived late.
public final class TopicLocks {

    private final StoreAccess access;
    private final Set<Long> usedTokens = new HashSet<>();
    private boolean isReleasing;

    TopicLocks(StoreAccess access) {
        this.access = access;
    }

    /// Locks topics for the time of some work. The locks may end earlier; see [#isHeld].
    public <T> Task<T> during(List<Uuid> topics, boolean isFinal, Function<List<TopicLock>, Task<T>> work) {
        long token = access.randomNumber();
        var context = access.context();
        var locks = topics.stream()
                .map(id -> new TopicLock(id, context.nodeId(), context.incarnation(), token, isFinal))
                .toList();
        usedTokens.add(token);
        return access.submit(new UndoCommand.SetLocks(locks, true))
                .<T>then(_ -> work.apply(locks))
                .andFinally(() -> {
                    usedTokens.remove(token);
                    releaseUnused();
                });
    }

    public boolean isHeld(TopicLock lock) {
        return access.image().remoteLogs().undo().locks().contains(lock);
    }

    /// Called for each new image.
    void releaseUnused() {
        var unused = access.image().remoteLogs().undo().locks().stream()
                .filter(lock ->
                        lock.incarnation().equals(access.context().incarnation()) && !usedTokens.contains(lock.token()))
                .toList();
        if (unused.isEmpty() || isReleasing) return;

        isReleasing = true;
        access.submit(new UndoCommand.SetLocks(unused, false))
                .result()
                .flatMap(_ -> access.after(access.backoffNs(1)))
                .thenAccept(_ -> {
                    isReleasing = false;
                    releaseUnused();
                });
    }
}
