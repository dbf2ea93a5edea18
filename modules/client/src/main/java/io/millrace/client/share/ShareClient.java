package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.client.read.WaitPermits;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Operation;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Receives and acknowledges messages of share groups for workers that keep no connection. Any thread may use it.
///
/// Each receive has a lease of its own, for which the leaders lock the records. A [Receipt] names lease and
/// record, so any node can acknowledge it.
public final class ShareClient implements AutoCloseable {

    /// A member leaves its group when its workers have not asked for so long.
    private static final Duration MAX_IDLE = Duration.ofSeconds(15);

    /// If a waiting request that was called has not fetched after this time, the next request is called.
    private static final Duration FETCH_TIMEOUT = Duration.ofMillis(100);

    private final ShareMembers members;
    private final WaitPermits waitPermits;

    /// @param waitPermits one for each request that may wait; further requests are refused
    /// @param heap        limits the members
    public ShareClient(WaitPermits waitPermits, MemoryAccount heap) {
        this(waitPermits, MAX_IDLE, FETCH_TIMEOUT, heap);
    }

    ShareClient(WaitPermits waitPermits, Duration maxIdle, Duration fetchTimeout, MemoryAccount heap) {
        this.members = new ShareMembers(maxIdle, fetchTimeout, heap);
        this.waitPermits = waitPermits;
    }

    /// Locks messages for a worker. There are none if the wait is over, or the worker has gone.
    ///
    /// @param watchWorker called before the first wait; its result completes when the worker has gone
    /// @throws ClientException when a topic is missing, a right is missing, the group is no share group, or no
    ///                         partition can be read
    public LeasedMessages receive(
            KafkaSession kafka, ReceiveOptions options, Supplier<CompletableFuture<?>> watchWorker)
            throws IOException, InterruptedException {
        requireLevel(kafka);
        var topics = requireTopics(kafka, options.topics());
        var requests = new LeaseRequests(kafka, options.group());
        try (var entry = members.open(kafka, options.group(), options.topics())) {
            if (topics.size() > 1) {
                entry.member().awaitAssignment(kafka, topics);
                requireRights(requests, topics);
            }
            return new Receive(requests, options, entry, waitPermits).run(watchWorker);
        } catch (ClientException e) {
            // the coordinator does not say which topic it refuses
            if (e.is(Errors.TOPIC_AUTHORIZATION_FAILED)) requireRights(requests, topics);
            throw e;
        }
    }

    /// Returns the receipts that have failed; the others are acknowledged, and that is on the disk.
    ///
    /// @throws ClientException when the client may not use the group, or the group forbids renewals
    public Map<Receipt, Failure> acknowledge(
            KafkaSession kafka, String group, Collection<Receipt> receipts, Acknowledgement what)
            throws ClientException, InterruptedException {
        requireLevel(kafka);
        return new Acknowledger(new LeaseRequests(kafka, group), what).acknowledge(receipts);
    }

    /// Older nodes would ignore the lease, and begin a share session.
    private static void requireLevel(KafkaSession kafka) throws ClientException {
        if (!kafka.image().level().includes(ClusterLevel.QUEUES))
            throw new ClientException(new Failure.NotUpgraded("share groups over HTTP"));
    }

    static List<Topic> requireTopics(KafkaSession kafka, Set<String> names) throws IOException, InterruptedException {
        var topics = new ArrayList<Topic>(names.size());
        for (var name : names) topics.add(PartitionLeaders.require(kafka, name));
        return topics;
    }

    /// Otherwise the messages of one topic would hide that another topic is refused. Any node checks the rights,
    /// whether it leads the partition or not.
    private static void requireRights(LeaseRequests requests, List<Topic> topics)
            throws IOException, InterruptedException {
        var kafka = requests.kafka();
        var partitions =
                topics.stream().map(topic -> new PartitionId(topic.id(), 0)).toList();
        var response = requests.probe(kafka.nodeId(), partitions, Duration.ZERO);
        var code = Errors.TOPIC_AUTHORIZATION_FAILED;
        for (var topic : topics) {
            var result = response.responses().find(topic.id());
            if (result != null && result.partitions().getFirst().errorCode() == code.code())
                throw TopicMetadata.refusal(kafka, code, topic.name(), Subject.topic(topic.name()), Operation.READ);
        }
    }

    /// The members of this node leave their groups, and receives fail. Receipts can still be acknowledged.
    @Override
    public void close() {
        try {
            members.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
