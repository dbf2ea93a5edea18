package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Operation;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Asks the leaders of a member's partitions, one after the other, for what is available now, until a worker has
/// enough. An object serves one attempt of a request.
final class LeaseFetch {

    /// The batches of one request. A leader sends its first batch even if that is larger.
    private static final int MAX_BYTES = 4 << 20;

    /// The usual limit of a batch. A request for few messages reserves no more than this for each.
    private static final int BATCH_BYTES = 1 << 20;

    private final LeaseRequests requests;
    private final ShareMember member;
    private final ReceiveOptions options;
    private final List<Topic> topics;

    /// Whether some partition could be read, even if it had nothing.
    private boolean hasAnswer;

    /// Why other partitions could not be read, for a reason that passes.
    private Errors temporaryError = Errors.LEADER_NOT_AVAILABLE;

    /// The first error that does not pass.
    private @Nullable ClientException refusal;

    /// @param topics those of the options, as they are now
    LeaseFetch(LeaseRequests requests, ShareMember member, ReceiveOptions options, List<Topic> topics) {
        this.requests = requests;
        this.member = member;
        this.options = options;
        this.topics = topics;
    }

    /// Adds the records to `messages`. An error counts only without records: to release them would use up a
    /// delivery.
    ///
    /// @throws ClientException when a partition or the group is refused for a reason that does not pass
    void run(LeasedMessages messages) throws ClientException, InterruptedException {
        int maxBytes = (int) Math.min(MAX_BYTES, (long) options.max() * BATCH_BYTES);
        messages.reserve(maxBytes);
        for (var leader : member.assignment()
                .byLeader(requests.kafka().image(), member.nextTurn())
                .entrySet()) {
            if (messages.count() >= options.max() || messages.batchBytes() >= maxBytes) break;
            if (member.isPaused(leader.getKey())) temporaryError = Errors.THROTTLING_QUOTA_EXCEEDED;
            else fetch(leader.getKey(), leader.getValue(), maxBytes, messages);
        }
        if (refusal != null && messages.count() == 0) throw refusal;
    }

    private void fetch(int leader, List<PartitionId> partitions, int maxBytes, LeasedMessages messages)
            throws InterruptedException {
        ShareFetchResponseData response;
        try {
            response = requests.fetch(leader, partitions, options, maxBytes, messages);
        } catch (UnansweredException _) {
            temporaryError = Errors.REQUEST_TIMED_OUT; // the other leaders may answer
            return;
        }
        var code = Errors.forCode(response.errorCode());
        if (code != Errors.NONE) {
            onError(code, new ClientException(requests.refusal(code, response.errorMessage())));
            return;
        }
        member.onFetched(requests.kafka(), leader, response.throttleTimeMs());
        if (response.throttleTimeMs() > 0 && response.responses().isEmpty()) {
            temporaryError = Errors.THROTTLING_QUOTA_EXCEEDED; // the leader has not looked for records
            return;
        }
        int failed = 0;
        for (var topic : response.responses())
            for (var data : topic.partitions())
                if (!take(topic.topicId(), data, response.acquisitionLockTimeoutMs(), messages)) failed++;
        hasAnswer |= failed < partitions.size();
    }

    /// Returns false if the partition has an error.
    private boolean take(Uuid topicId, PartitionData data, int lockMs, LeasedMessages messages)
            throws InterruptedException {
        var name = nameOf(topicId);
        var code = Errors.forCode(data.errorCode());
        if (code == Errors.POLICY_VIOLATION) {
            onError(code, new ClientException(requests.refusal(code, data.errorMessage())));
        } else if (code != Errors.NONE) {
            onError(code, TopicMetadata.refusal(requests.kafka(), code, name, Subject.topic(name), Operation.READ));
        } else if (!data.acquiredRecords().isEmpty()) {
            var partition = new PartitionId(topicId, data.partitionIndex());
            messages.add(new AcquiredBatches(name, partition, messages.lease(), data), lockMs);
        }
        return code == Errors.NONE;
    }

    /// The assignment may still have a topic that was deleted a moment ago.
    private String nameOf(Uuid topicId) {
        for (var topic : topics) if (topic.id().equals(topicId)) return topic.name();
        return requests.kafka().image().readableTopic(topicId).map(Topic::name).orElse(topicId.toString());
    }

    /// An unknown topic counts as an error that passes: the leader may learn of it later than this node.
    private void onError(Errors code, ClientException error) {
        if (!(code.exception() instanceof RetriableException)) {
            if (refusal == null) refusal = error;
        } else {
            temporaryError = error.failure().isTemporary() ? code : Errors.LEADER_NOT_AVAILABLE;
        }
    }

    /// Why no partition could be read; `NONE` if some could.
    Errors outage() {
        return hasAnswer ? Errors.NONE : temporaryError;
    }
}
