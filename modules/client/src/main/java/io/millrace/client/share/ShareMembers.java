package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.model.metrics.MemoryAccount;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members of share groups that live on this node. A member begins with the first request that needs it, and
/// leaves when none has come for a while. Any thread may use this.
final class ShareMembers {

    private static final Logger LOG = LoggerFactory.getLogger(ShareMembers.class);

    /// Requests that need a further member are refused.
    private static final int MAX_MEMBERS = 5_000;

    /// The heap of a member with its thread.
    private static final long MEMBER_BYTES = 8_000;

    /// For how long [#close] waits for the members to leave. The others are removed after their session.
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

    /// A member with its requests. A request closes it when it ends.
    final class Entry implements AutoCloseable {

        private final ShareMember member;
        private final WaitingReceives waiting;
        private final Thread heartbeats;

        /// This and the following are guarded by `entries`.
        private int requests;

        private long lastUseNs;

        private Entry(ShareMember member) {
            this.member = member;
            this.waiting = new WaitingReceives(member, fetchTimeout);
            this.heartbeats =
                    Thread.ofVirtual().name("member of " + member.key().group()).unstarted(() -> live(this));
        }

        ShareMember member() {
            return member;
        }

        WaitingReceives waiting() {
            return waiting;
        }

        @Override
        public void close() {
            synchronized (entries) {
                requests--;
                lastUseNs = System.nanoTime();
            }
        }
    }

    private final MemoryAccount heap;
    private final Duration maxIdle;
    private final Duration fetchTimeout;
    private final Map<ShareMember.Key, Entry> entries = new HashMap<>();

    /// Guarded by `entries`.
    private boolean isClosed;

    /// @param maxIdle a member leaves at its next heartbeat after this time without a request
    /// @param fetchTimeout see [WaitingReceives#WaitingReceives]
    ShareMembers(Duration maxIdle, Duration fetchTimeout, MemoryAccount heap) {
        this.heap = heap;
        heap.track(this::usedBytes);
        this.maxIdle = maxIdle;
        this.fetchTimeout = fetchTimeout;
    }

    /// The member for a request.
    Entry open(KafkaSession kafka, String group, Set<String> topics) throws ClientException, InterruptedException {
        var key = new ShareMember.Key(kafka.user(), kafka.userGroups(), group, topics);
        synchronized (entries) {
            if (isClosed) throw new ClientException(new Failure.Stopping());
            var entry = entries.get(key);
            if (entry == null) {
                if (entries.size() >= MAX_MEMBERS || !heap.admits(usedBytes(), MEMBER_BYTES))
                    throw new ClientException(new Failure.TooManyMembers());
                entry = new Entry(new ShareMember(key, kafka));
                entries.put(key, entry);
                entry.heartbeats.start();
            }
            entry.requests++;
            return entry;
        }
    }

    /// Any thread may call it without the lock, and may then see an earlier count.
    private long usedBytes() {
        return entries.size() * MEMBER_BYTES;
    }

    private void live(Entry entry) {
        try {
            entry.member.run(() -> !removeIfIdle(entry));
        } catch (ClientException e) {
            end(entry, e.failure());
        } catch (InterruptedException _) {
            end(entry, new Failure.Stopping());
        } catch (RuntimeException e) {
            LOG.error("the member of share group {} failed", entry.member.key().group(), e);
            end(entry, new Failure.Refused(Errors.UNKNOWN_SERVER_ERROR, "the member of this node has failed"));
        }
    }

    private boolean removeIfIdle(Entry entry) {
        synchronized (entries) {
            boolean isIdle = entry.requests == 0 && System.nanoTime() - entry.lastUseNs >= maxIdle.toNanos();
            if (isIdle) entries.remove(entry.member.key(), entry);
            return isIdle;
        }
    }

    /// The member is removed first, so that a client that repeats its request gets a new member.
    private void end(Entry entry, Failure reason) {
        synchronized (entries) {
            entries.remove(entry.member.key(), entry);
        }
        entry.member.end(reason);
        entry.waiting.wakeAll();
    }

    /// Makes all members leave, and refuses further requests.
    void close() throws InterruptedException {
        List<Entry> all;
        synchronized (entries) {
            isClosed = true;
            all = List.copyOf(entries.values());
        }
        for (var entry : all) end(entry, new Failure.Stopping());
        long deadlineNs = System.nanoTime() + LEAVE_TIMEOUT.toNanos();
        for (var entry : all) {
            var _ = entry.heartbeats.join(Duration.ofNanos(deadlineNs - System.nanoTime()));
        }
    }
}
