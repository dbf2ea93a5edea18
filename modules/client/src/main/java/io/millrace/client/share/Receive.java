package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.read.WaitPermits;
import io.millrace.client.read.Wakeup;
import io.millrace.metadata.image.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One request of a worker for messages: fetches, and waits until there are some. Belongs to the thread of the
/// request.
final class Receive {

    /// For how long a request waits for new leaders, whatever its own limit is.
    private static final Duration MAX_ELECTION = Duration.ofSeconds(5);

    /// When to fetch again if no partition could be read.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /// How often a waiting request looks for changes of its topics.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// After so many fetches with nothing but gaps, a request goes on only if it has time left.
    private static final int MAX_ROUNDS = 100;

    private final LeaseRequests requests;
    private final ReceiveOptions options;
    private final ShareMembers.Entry entry;
    private final WaitPermits waitPermits;
    private final Wakeup wakeup = new Wakeup();

    /// Completes when the worker has gone; null until the request waits.
    private @Nullable CompletableFuture<?> departure;

    /// The wait that has led to the next fetch; null before the first fetch.
    private WaitingReceives.@Nullable Waiter waiter;

    /// Why the last fetch could read no partition; `NONE` if it could.
    private Errors outage = Errors.NONE;

    Receive(LeaseRequests requests, ReceiveOptions options, ShareMembers.Entry entry, WaitPermits waitPermits) {
        this.requests = requests;
        this.options = options;
        this.entry = entry;
        this.waitPermits = waitPermits;
    }

    /// See [ShareClient#receive].
    LeasedMessages run(Supplier<CompletableFuture<?>> watchWorker) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + options.maxWait().toNanos();
        long electionEndNs = 0;
        while (true) {
            boolean wasReadable = outage == Errors.NONE;
            var messages = fetch();
            if (messages != null) return messages;
            long nowNs = System.nanoTime();
            long untilNs = deadlineNs;
            if (outage != Errors.NONE) {
                if (wasReadable) electionEndNs = nowNs + MAX_ELECTION.toNanos();
                if (nowNs - deadlineNs >= 0 && nowNs - electionEndNs >= 0)
                    throw new ClientException(requests.refusal(outage, null));
                untilNs = nowNs + RETRY_DELAY.toNanos();
            }
            boolean isCalled = untilNs - nowNs > 0 && await(untilNs, watchWorker);
            if (hasWorkerGone() || (!isCalled && outage == Errors.NONE)) {
                if (waiter != null) waiter.onFetched(true);
                return new LeasedMessages(requests);
            }
        }
    }

    /// Null if there is no message now.
    private @Nullable LeasedMessages fetch() throws IOException, InterruptedException {
        LeasedMessages messages = null;
        try {
            requests.kafka().requireOpen();
            messages = fetchPastGaps();
            return messages;
        } finally {
            if (waiter != null) waiter.onFetched(messages != null);
            waiter = null;
        }
    }

    /// Each round finishes the gaps that it has found, so the next round gets other offsets.
    private @Nullable LeasedMessages fetchPastGaps() throws IOException, InterruptedException {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            var fetch = new LeaseFetch(requests, entry.member(), options, assignedTopics());
            var messages = new LeasedMessages(requests);
            boolean hasMessages = false;
            try {
                fetch.run(messages);
                hasMessages = messages.hasNext();
                if (hasMessages) return messages;
                messages.onDelivered();
            } finally {
                if (!hasMessages) messages.close();
            }
            outage = fetch.outage();
            if (messages.count() == 0) break;
        }
        return null;
    }

    /// @throws ClientException when a topic does not exist, or the member has ended
    private List<Topic> assignedTopics() throws IOException, InterruptedException {
        var topics = ShareClient.requireTopics(requests.kafka(), options.topics());
        entry.member().awaitAssignment(requests.kafka(), topics);
        return topics;
    }

    /// Returns whether there may be messages now.
    private boolean await(long untilNs, Supplier<CompletableFuture<?>> watchWorker)
            throws IOException, InterruptedException {
        if (departure == null) {
            departure = watchWorker.get();
            var _ = departure.thenRun(wakeup::wake);
        }
        if (!waitPermits.tryAcquire()) throw new ClientException(new Failure.TooManyWaiting());
        var added = entry.waiting().add(requests.kafka(), wakeup);
        waiter = added;
        try {
            while (!added.isCalled() && !hasWorkerGone() && untilNs - System.nanoTime() > 0) {
                wakeup.await(Duration.ofNanos(Math.min(untilNs - System.nanoTime(), CHECK_INTERVAL.toNanos())));
                if (added.isCalled()) break; // the caller waits for the outcome of a fetch
                requests.kafka().requireOpen();
                var _ = assignedTopics();
                entry.waiting().followLeaders(added);
            }
        } finally {
            entry.waiting().remove(added);
            waitPermits.release();
        }
        return added.isCalled();
    }

    private boolean hasWorkerGone() {
        return departure != null && departure.isDone();
    }
}
