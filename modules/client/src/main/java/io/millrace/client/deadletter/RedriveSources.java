package io.millrace.client.deadletter;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.TopicKeys;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.RedriveCheckField;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Asks the cluster about the topics and groups that the headers of dead letters name, once for each. Not
/// thread-safe.
final class RedriveSources {

    /// Headers can have any number of names. After so many, the cluster is asked again.
    private static final int MAX_REMEMBERED = 10_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RequestSender kafka;
    private final String deadLetterTopic;
    private final Map<String, Optional<RedriveSource>> topics = new HashMap<>();

    /// Whether the groups that the cluster has confirmed are deleted.
    private final Map<String, Boolean> deletedGroups = new HashMap<>();

    RedriveSources(RequestSender kafka, String deadLetterTopic) {
        this.kafka = kafka;
        this.deadLetterTopic = deadLetterTopic;
    }

    /// Empty if the user may not know of the topic.
    Optional<RedriveSource> find(String topic) throws IOException, InterruptedException {
        if (TopicNameRules.validate(topic).isPresent()) return Optional.of(RedriveSource.MISSING);
        var known = topics.get(topic);
        if (known != null) return known;
        if (topics.size() == MAX_REMEMBERED) topics.clear();
        var found = ask(topic);
        topics.put(topic, found);
        return found;
    }

    private Optional<RedriveSource> ask(String name) throws IOException, InterruptedException {
        var request = RedriveCheckField.newRequest(deadLetterTopic, name);
        PrivateTag.SPLITS.add(request);
        var response = kafka.send(Call.of(request).withVersion(RedriveCheckField.VERSION), TIMEOUT);
        var topic = response.topics().iterator().next();
        if (topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) return Optional.empty();
        boolean hasSplits = !TopicKeys.of(topic).splits().isEmpty();
        return Optional.of(new RedriveSource(
                topic.topicId(),
                RedriveCheckField.formerId(response).orElse(topic.topicId()),
                topic.partitions().size(),
                KeyWriters.of(kafka, topic, _ -> hasSplits),
                RedriveCheckField.obstacle(response).orElse(null),
                RedriveCheckField.addressees(response).orElse(null)));
    }

    /// Why the group of a dead letter would never get a record that is for it alone; empty if it would.
    ///
    /// @throws ClientException if the cluster cannot do that for any group
    Optional<String> groupObstacle(DeadLetterOrigin origin, RedriveSource source)
            throws IOException, InterruptedException {
        if (origin.writer() != DeadLetterOrigin.Writer.SHARE_GROUP)
            return Optional.of("it is from %s, and the dead letters of consumer groups can only go to their topic"
                    .formatted(origin.writer().title()));
        var addressees = source.addressees();
        if (addressees == null) throw new ClientException(new Failure.NotUpgraded("redrives to one group"));
        if (!addressees.contains(origin.group()))
            return Optional.of(
                    "the cluster does not know it as a dead letter of a share group, so it can only go to its topic");
        return isDeleted(origin.group())
                ? Optional.of("share group %s does not exist any more, so it can only go to its topic"
                        .formatted(origin.group()))
                : Optional.empty();
    }

    /// False if the user may not know it: a redrive needs no right for the group.
    private boolean isDeleted(String group) throws IOException, InterruptedException {
        var known = deletedGroups.get(group);
        if (known != null) return known;
        var coordinator = new CoordinatorRequests(group);
        boolean isDeleted = false;
        try {
            var call = Call.of(new ShareGroupDescribeRequestData().setGroupIds(List.of(group)));
            var code = codeOf(coordinator.send(kafka, call, RedriveSources::codeOf));
            isDeleted = code == Errors.GROUP_ID_NOT_FOUND;
            if (code != Errors.NONE && !isDeleted) throw coordinator.refusal(code, Optional.empty());
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
        }
        deletedGroups.put(group, isDeleted);
        return isDeleted;
    }

    private static Errors codeOf(ShareGroupDescribeResponseData response) {
        return Errors.forCode(response.groups().getFirst().errorCode());
    }
}
