package io.millrace.queue.sharestate;

import io.millrace.model.Promise;
import io.millrace.request.ConcurrencyLimiter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Runs a limited number of writes at a time, and only some of them for one group: a group whose dead-letter topic
/// does not respond does not block the others. The other writes wait. Belongs to one event loop.
final class GroupWriteLimiter {

    /// The writes of a group.
    private static final class Group {
        private final ConcurrencyLimiter limiter;
        private int unfinished;

        private Group(int maxRunning) {
            this.limiter = new ConcurrencyLimiter(maxRunning);
        }
    }

    private final ConcurrencyLimiter all;
    private final int maxRunningPerGroup;

    /// Those with writes.
    private final Map<String, Group> groups = new HashMap<>();

    GroupWriteLimiter(int maxRunning, int maxRunningPerGroup) {
        this.all = new ConcurrencyLimiter(maxRunning);
        this.maxRunningPerGroup = maxRunningPerGroup;
    }

    /// Runs `write` when it is its turn.
    Promise<Errors> submit(String name, Supplier<Promise<Errors>> write) {
        var group = groups.computeIfAbsent(name, _ -> new Group(maxRunningPerGroup));
        group.unfinished++;
        return group.limiter
                .submit(() -> all.submit(write, GroupWriteLimiter::closed), GroupWriteLimiter::closed)
                .map(code -> {
                    if (--group.unfinished == 0) groups.remove(name);
                    return code;
                });
    }

    /// Nobody closes the limiters, so this is never a result.
    private static Errors closed() {
        return Errors.COORDINATOR_NOT_AVAILABLE;
    }
}
