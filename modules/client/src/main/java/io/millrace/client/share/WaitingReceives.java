package io.millrace.client.share;

import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.read.Wakeup;
import io.millrace.model.PartitionId;
import io.millrace.model.RetryDelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of one member that wait for messages. One thread for each leader sends probes for all of them, and
/// calls the request that has waited longest. So waiting requests cost the leaders nothing, and a new message
/// wakes few requests. Any thread may use this.
final class WaitingReceives {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingReceives.class);

    /// A probe ends after this time, to follow new leaders and partitions.
    private static final Duration PROBE_TIME = Duration.ofMillis(500);

    /// A probe may report what no fetch gets, such as an error. Then the pause before the next probe doubles.
    private static final RetryDelay PAUSE = new RetryDelay(1, 100);

    /// While all called requests find messages, each probe calls twice as many requests, up to here.
    private static final int MAX_CALLS = 64;

    /// One wait of a request.
    static final class Waiter {

        private final KafkaSession kafka;
        private final Wakeup wakeup;
        private final BlockingQueue<Boolean> outcome = new ArrayBlockingQueue<>(1);

        /// Written by the thread of a leader, read by that of the request.
        private volatile boolean isCalled;

        private Waiter(KafkaSession kafka, Wakeup wakeup) {
            this.kafka = kafka;
            this.wakeup = wakeup;
        }

        /// Whether the request should fetch, and then call [#onFetched].
        boolean isCalled() {
            return isCalled;
        }

        void onFetched(boolean hasMessages) {
            outcome.add(hasMessages);
        }
    }

    private final ShareMember member;
    private final Duration fetchTimeout;

    /// In the order of their arrival. This and the following are guarded by `this`.
    private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();

    /// The leaders that have a thread.
    private final Set<Integer> probed = new HashSet<>();

    /// @param fetchTimeout for how long the next probe waits for the fetches of the requests that were called
    WaitingReceives(ShareMember member, Duration fetchTimeout) {
        this.member = member;
        this.fetchTimeout = fetchTimeout;
    }

    /// Adds a request, until it is called or removed.
    synchronized Waiter add(KafkaSession kafka, Wakeup wakeup) {
        var waiter = new Waiter(kafka, wakeup);
        waiters.add(waiter);
        followLeaders(waiter);
        return waiter;
    }

    synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    /// Starts the threads for new leaders. All requests call this now and then, and the first does it.
    synchronized void followLeaders(Waiter waiter) {
        if (waiters.isEmpty() || !waiters.getFirst().equals(waiter)) return;
        for (int leader : member.assignment().byLeader(waiter.kafka.image(), 0).keySet())
            if (probed.add(leader))
                Thread.ofVirtual().name("probes of node " + leader).start(() -> watch(leader));
    }

    /// Wakes all requests, without calling them.
    synchronized void wakeAll() {
        for (var waiter : waiters) waiter.wakeup.wake();
    }

    private record Probe(LeaseRequests requests, List<PartitionId> partitions) {}

    private void watch(int leader) {
        try {
            int roundsInVain = 0;
            int calls = 1;
            for (var probe = nextProbe(leader); probe != null; probe = nextProbe(leader)) {
                int called = hasNews(leader, probe) ? calls : 0;
                int missed = call(called);
                calls = called > 0 && missed == 0 ? Math.min(2 * calls, MAX_CALLS) : 1;
                boolean isInVain = called > 0 && missed == called;
                roundsInVain = isInVain ? roundsInVain + 1 : 0;
                if (isInVain) Thread.sleep(PAUSE.afterMs(roundsInVain));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error(
                    "the probes of share group {} at node {} failed",
                    member.key().group(),
                    leader,
                    e);
            synchronized (this) {
                probed.remove(leader); // a request starts another thread
            }
        }
    }

    /// Null if nobody waits for this node: then its thread ends.
    private synchronized @Nullable Probe nextProbe(int leader) {
        if (!waiters.isEmpty()) {
            followLeaders(waiters.getFirst());
            var kafka = waiters.getFirst().kafka;
            var partitions = member.assignment().byLeader(kafka.image(), 0).get(leader);
            if (partitions != null)
                return new Probe(new LeaseRequests(kafka, member.key().group()), partitions);
        }
        probed.remove(leader);
        return null;
    }

    /// Whether a request should fetch. After an error, too: the request finds out what it means.
    private static boolean hasNews(int leader, Probe probe) throws InterruptedException {
        try {
            var response = probe.requests().probe(leader, probe.partitions(), PROBE_TIME);
            return response.errorCode() != Errors.NONE.code()
                    || !response.responses().isEmpty();
        } catch (UnansweredException _) {
            return true;
        }
    }

    /// Calls the first requests, and returns how many have found nothing. Without the wait for their fetches, the
    /// next probe would report the same messages.
    private int call(int count) throws InterruptedException {
        var called = new ArrayList<Waiter>();
        synchronized (this) {
            while (called.size() < count && !waiters.isEmpty()) called.add(waiters.removeFirst());
            for (var waiter : called) waiter.isCalled = true;
        }
        for (var waiter : called) waiter.wakeup.wake();
        long deadlineNs = System.nanoTime() + fetchTimeout.toNanos();
        int missed = 0;
        for (var waiter : called)
            if (Boolean.FALSE.equals(waiter.outcome.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)))
                missed++;
        return missed;
    }
}
