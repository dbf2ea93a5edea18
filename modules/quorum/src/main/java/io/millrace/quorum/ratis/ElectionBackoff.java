package io.millrace.quorum.ratis;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The election timeout of a voter. It doubles when a message comes so late that a running voter could have been
/// taken for dead, and halves when messages have been on time for a while. A voter that has ended sends nothing
/// late, so its end leaves the timeout as it is. The threads of Ratis and of [RatisStorage] share the lock.
final class ElectionBackoff {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionBackoff.class);

    private static final int MAX_FACTOR = 8;
    private static final long CALM_PERIOD_NS = Duration.ofSeconds(30).toNanos();

    private record Contact(long term, long atNs) {}

    private final Duration configured;
    private final Consumer<Duration> onChanged;
    private final Map<Integer, Contact> lastContacts = new HashMap<>();
    private int factor = 1;
    private long changedNs;

    /// Since when half of the timeout would have been enough.
    private long calmSinceNs;

    /// @param onChanged gets each new timeout
    ElectionBackoff(Duration configured, Consumer<Duration> onChanged) {
        this.configured = configured;
        this.onChanged = onChanged;
    }

    /// A follower starts an election after a random silence between half of this time and all of it.
    synchronized Duration timeout() {
        return configured.multipliedBy(factor);
    }

    /// An append of the leader `node` has arrived, or the response of the follower `node`.
    synchronized void onContact(int node, long term, long nowNs) {
        var previous = lastContacts.put(node, new Contact(term, nowNs));
        if (previous != null && previous.term() == term) onDelay(previous.atNs(), nowNs);
    }

    /// Whether `node` has been in contact, but not within the configured timeout.
    synchronized boolean isOverdue(int node, long nowNs) {
        var last = lastContacts.get(node);
        return last != null && nowNs - last.atNs() > configured.toNanos();
    }

    /// A request has failed. The process of `node` may have ended, so its silence is no delay.
    synchronized void onFailure(int node) {
        lastContacts.remove(node);
    }

    /// The leader has ended, or is cut off. If the votes are split, the next election must follow soon.
    synchronized void reset() {
        factor = 1;
        onChanged.accept(configured);
    }

    /// A message has arrived that was awaited since `sinceNs`.
    synchronized void onDelay(long sinceNs, long nowNs) {
        long delayNs = nowNs - sinceNs;
        if (delayNs > configured.toNanos() * MAX_FACTOR) return; // an outage, which no timeout would have outlasted
        long toleratedNs = timeout().toNanos() / 2;
        if (delayNs > toleratedNs / 2) calmSinceNs = nowNs;
        // One pause delays the messages of all voters, and counts once.
        boolean isCounted = factor > 1 && sinceNs - changedNs < 0;
        if (delayNs > toleratedNs && factor < MAX_FACTOR && !isCounted) change(factor * 2, "late", nowNs);
        else if (factor > 1 && nowNs - calmSinceNs > CALM_PERIOD_NS) change(factor / 2, "on time again", nowNs);
    }

    private void change(int newFactor, String reason, long nowNs) {
        factor = newFactor;
        changedNs = nowNs;
        calmSinceNs = nowNs;
        onChanged.accept(timeout());
        LOG.info(
                "messages between the voters are {}: the election timeout is {} ms",
                reason,
                timeout().toMillis());
    }
}
