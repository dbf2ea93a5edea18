package io.millrace.link.bridge.runtime;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.read.WaitPermits;
import io.millrace.client.share.Acknowledgement;
import io.millrace.client.share.LeasedMessage;
import io.millrace.client.share.LeasedMessages;
import io.millrace.client.share.Receipt;
import io.millrace.client.share.ReceiveOptions;
import io.millrace.client.share.ShareClient;
import io.millrace.link.bridge.flow.OutboundFlow;
import io.millrace.link.bridge.message.AmqpMessage;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The share group from which an outbound bridge takes its records. The thread of the flow receives and settles.
/// The monitor's thread renews the locks, because the flow may be stuck in a write to RabbitMQ.
final class ShareSource implements OutboundFlow.Source {

    private static final Logger LOG = LoggerFactory.getLogger(ShareSource.class);
    private static final int MAX_RECORDS = 500;
    private static final Duration MAX_WAIT = Duration.ofMillis(500);

    /// Longer than the monitor can wait for RabbitMQ.
    private static final int LOCK_MS = 30_000;

    private final KafkaSession kafka;
    private final String group;
    private final ShareClient client = new ShareClient(new WaitPermits(1), MemoryAccount.UNLIMITED);
    private final Set<Receipt> held = ConcurrentHashMap.newKeySet();
    private Set<String> topics = Set.of();

    /// The last receive, while it has further pages. They stay compressed until they are needed.
    private @Nullable LeasedMessages unread;

    /// Of the last page. A receive can limit only the number of its records.
    private long averageBytes = Integer.MAX_VALUE;

    ShareSource(KafkaSession kafka, String group) {
        this.kafka = kafka;
        this.group = group;
    }

    void subscribe(List<String> names) {
        topics = Set.copyOf(names);
    }

    @Override
    public List<LeasedMessage> receive(long maxBytes) throws IOException, InterruptedException {
        var messages = unread;
        if (messages == null) {
            held.clear(); // only offsets without records are left
            int count = Math.clamp(maxBytes / averageBytes, 1, MAX_RECORDS);
            messages = client.receive(
                    kafka, new ReceiveOptions(group, topics, count, MAX_WAIT, LOCK_MS), CompletableFuture::new);
            unread = messages;
            held.addAll(messages.receipts());
        }
        var page = messages.nextPage();
        long bytes = 0;
        for (var leased : page) bytes += leased.message().sizeBytes();
        if (!page.isEmpty()) averageBytes = AmqpMessage.OVERHEAD_BYTES + bytes / page.size();
        if (!messages.hasNext()) {
            unread = null;
            messages.onDelivered();
            messages.close();
        }
        return page;
    }

    @Override
    public void settle(List<Receipt> receipts, Acknowledgement how) throws InterruptedException {
        acknowledge(receipts, how);
        receipts.forEach(held::remove);
    }

    void renewLocks() throws InterruptedException {
        acknowledge(List.copyOf(held), new Acknowledgement.Renew(LOCK_MS));
    }

    /// Gives back what is not settled, and leaves the group.
    void close() throws InterruptedException {
        try (client) {
            settle(List.copyOf(held), new Acknowledgement.Release(0, ""));
            if (unread != null) unread.close();
        }
    }

    /// If this fails, the locks run out, and the records come again.
    private void acknowledge(List<Receipt> receipts, Acknowledgement how) throws InterruptedException {
        if (receipts.isEmpty()) return;
        try {
            var failures = client.acknowledge(kafka, group, receipts, how);
            if (!failures.isEmpty()) LOG.debug("group {}: {} failed for {} records", group, how, failures.size());
        } catch (ClientException e) {
            LOG.warn("group {}: {} records may be published twice: {}", group, receipts.size(), e.getMessage());
        }
    }
}
