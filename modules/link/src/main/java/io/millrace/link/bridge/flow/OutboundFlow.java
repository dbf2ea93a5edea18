package io.millrace.link.bridge.flow;

import io.millrace.client.read.StoredMessage;
import io.millrace.client.share.Acknowledgement;
import io.millrace.client.share.LeasedMessage;
import io.millrace.client.share.Receipt;
import io.millrace.link.bridge.message.AmqpMessage;
import io.millrace.link.bridge.message.MessageMapping;
import io.millrace.link.bridge.message.Place;
import io.millrace.model.link.BridgeHeaders;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries the records of a share group to RabbitMQ.
///
/// Invariant: a record is accepted only when RabbitMQ has confirmed its message and has not returned it. What
/// RabbitMQ will never take is rejected, and so becomes a dead letter.
///
/// While RabbitMQ is away or blocks publishers, the flow keeps its batch, so that no deliveries are used up.
public final class OutboundFlow implements Flow {

    /// The share group.
    public interface Source {

        /// The next records, or none after a short wait. They stay locked until they are settled.
        List<LeasedMessage> receive(long maxBytes) throws IOException, InterruptedException;

        /// Accepts or rejects records. If that fails, they are delivered again.
        void settle(List<Receipt> receipts, Acknowledgement how) throws InterruptedException;
    }

    /// The exchange or queue in RabbitMQ.
    public interface Target {

        /// Connects if necessary.
        ///
        /// @throws IOException if nothing can be published now
        void requireReady() throws IOException;

        /// Publishes messages as mandatory, and returns an outcome for each.
        List<Outcome> publish(List<AmqpMessage> messages) throws IOException, InterruptedException;
    }

    /// The other names of the exchange. Each node of RabbitMQ may call its cluster by another name.
    public interface Aliases {

        /// Whether the place with this [Place#id] is the exchange.
        boolean contains(int placeId) throws IOException;
    }

    private record Job(Receipt receipt, AmqpMessage message) {}

    private final Source source;
    private final Target target;
    private final Route route;
    private final Aliases aliases;
    private final FlowCounts counts;
    private final PublishWindow window = new PublishWindow();
    private final ArrayDeque<LeasedMessage> received = new ArrayDeque<>();
    private final PendingBatch<Job> batch = new PendingBatch<>();
    private final List<Receipt> accepted = new ArrayList<>();
    private final List<Receipt> rejected = new ArrayList<>();

    public OutboundFlow(Source source, Target target, Route route, Aliases aliases, FlowCounts counts) {
        this.source = source;
        this.target = target;
        this.route = route;
        this.aliases = aliases;
        this.counts = counts;
    }

    @Override
    public void step(long maxBytes) throws IOException, InterruptedException {
        target.requireReady();
        if (batch.isEmpty() && received.isEmpty()) received.addAll(source.receive(maxBytes));
        while (!received.isEmpty()) {
            add(received.getFirst()); // may have to ask RabbitMQ, and fail
            received.removeFirst();
        }
        try {
            batch.send(this::publish, this::finish);
        } finally {
            settle(accepted, new Acknowledgement.Accept());
            settle(rejected, new Acknowledgement.Reject(""));
        }
    }

    private void add(LeasedMessage leased) throws IOException {
        var job = new Job(leased.receipt(), MessageMapping.toMessage(leased.message()));
        if (route.isCopy() && (isForOneQueue(leased.message()) || isEcho(job.message()))) {
            counts.onSkipped();
            accepted.add(job.receipt());
        } else if (route.isCircling(job.message())) {
            finish(job, "another bridge keeps moving it back");
        } else {
            batch.add(job);
        }
    }

    private boolean isEcho(AmqpMessage message) throws IOException {
        if (route.isEcho(message)) return true;
        for (int placeId : Place.idsVisitedBy(message)) if (aliases.contains(placeId)) return true;
        return false;
    }

    /// An exchange would route such a record to other queues as well.
    private static boolean isForOneQueue(StoredMessage record) {
        for (var header : record.headers()) if (header.key().equals(BridgeHeaders.TO_QUEUE)) return true;
        return false;
    }

    private List<Outcome> publish(List<Job> jobs) throws IOException, InterruptedException {
        var messages = jobs.stream().map(Job::message).toList();
        var outcomes = target.publish(messages.stream()
                .limit(window.size(messages))
                .map(route.from()::stamp)
                .toList());
        window.onOutcomes(messages, outcomes);
        return outcomes;
    }

    private void finish(Job job, @Nullable String refusal) {
        if (refusal == null) {
            counts.onCarried(job.message());
            accepted.add(job.receipt());
        } else {
            counts.onRefused(refusal);
            rejected.add(job.receipt());
        }
    }

    private void settle(List<Receipt> receipts, Acknowledgement how) throws InterruptedException {
        if (!receipts.isEmpty()) source.settle(List.copyOf(receipts), how);
        receipts.clear();
    }
}
