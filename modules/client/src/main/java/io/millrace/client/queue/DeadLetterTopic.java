package io.millrace.client.queue;

import static io.millrace.model.NameText.shellWord;
import static io.millrace.wire.operation.DeadLetterTopicOperation.DEAD_LETTER_TOPIC;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.TopicSettings;
import io.millrace.model.access.Operation;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.TopicUseOperation.TopicUse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The dead-letter topic of a queue, which may not exist yet.
///
/// @param name null if the queue has none
/// @param use  null if the cluster does not tell it
/// @param isMissing whether it is known not to exist
/// @param retentionMs null if it is missing or unknown
record DeadLetterTopic(
        String queue,
        @Nullable String name,
        @Nullable TopicUse use,
        boolean isMissing,
        @Nullable Long retentionMs) {

    /// Long enough for somebody who is on holiday.
    static final long RETENTION_MS = Duration.ofDays(30).toMillis();

    /// A dead letter is larger than its record, by the headers that tell where it is from.
    private static final int MAX_HEADER_BYTES = 64 << 10;

    static DeadLetterTopic find(RequestSender kafka, QueueParts parts) throws IOException, InterruptedException {
        var name = parts.deadLetterTopic().orElse(null);
        if (name == null) return new DeadLetterTopic(parts.name(), null, null, false, null);
        var use = parts.useOf(kafka, name).orElse(null);
        if (use == null)
            return new DeadLetterTopic(
                    parts.name(),
                    name,
                    null,
                    QueueTopic.find(kafka, name).isMissing(),
                    ResourceConfig.ofTopic(kafka, name).number(TopicSettings.RETENTION));
        boolean isMissing = use.equals(TopicUse.MISSING);
        return new DeadLetterTopic(parts.name(), name, use, isMissing, isMissing ? null : use.retentionMs());
    }

    /// Whether the creation is better left to the cluster. With access control, a topic that a user creates needs
    /// ACLs of its own, and a tenant may not create it at all. Otherwise the rights for the queue are enough.
    static boolean isCreatedByCluster(RequestSender kafka) throws IOException, InterruptedException {
        var request = new DescribeAclsRequestData()
                .setResourceTypeFilter(ResourceType.CLUSTER.code())
                .setResourceNameFilter(null)
                .setPatternTypeFilter(PatternType.LITERAL.code())
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
        return kafka.send(Call.of(request)).errorCode() != Errors.SECURITY_DISABLED.code()
                && !"false".equals(ResourceConfig.ofAnyNode(kafka).text(DeadLetterSettings.AUTO_CREATE));
    }

    /// Creates the topic if it is missing.
    ///
    /// @param maxBytes the size limit of the queue's records; null if it is not known
    Plan creation(NewQueue wanted, @Nullable Long maxBytes, boolean isByCluster) {
        if (name == null) return warning("the settings of group %s turn dead letters off".formatted(queue));
        var wantedMs = wanted.settings().deadRetentionMs();
        var advice = "change that with: millrace queue alter %s --keep-dead TIME".formatted(shellWord(queue));
        if (retentionMs != null)
            return wantedMs == null || wantedMs.equals(retentionMs)
                    ? Plan.of()
                    : warning("%s exists with another retention; %s".formatted(name, advice));
        if (use == null && (isByCluster || !isMissing))
            return warning("the cluster creates %s with the first dead letter, and the default retention; %s"
                    .formatted(name, advice));
        long keepMs = Objects.requireNonNullElse(wantedMs, RETENTION_MS);
        if (isByCluster) return Plan.of(new CreateByCluster(name, queue, wanted.topicName(), keepMs, wantedMs != null));
        var config = new TreeMap<String, String>();
        config.put(TopicSettings.RETENTION.name(), Long.toString(keepMs));
        config.put(TopicSettings.CLEANUP_POLICY.name(), "delete");
        config.put(TopicSettings.DEAD_LETTER_QUEUE.name(), "true");
        if (maxBytes != null)
            config.put(
                    TopicSettings.MAX_MESSAGE_BYTES.name(),
                    Long.toString(Math.min(Integer.MAX_VALUE, maxBytes + MAX_HEADER_BYTES)));
        return Plan.of(new CreateTopics(new TopicSpec(name, 1, wanted.replicas(), config)));
    }

    /// @throws ClientException if there is no such topic
    String require() throws ClientException {
        if (name != null && !isMissing) return name;
        throw new ClientException(new Failure.Conflict(
                "queue %s has no dead-letter topic".formatted(queue),
                name == null
                        ? "the setting errors.deadletterqueue.topic.name of its group turns it off"
                        : name + " is created with the first dead letter"));
    }

    private static Plan warning(String text) {
        return new Plan(List.of(), List.of(text));
    }

    private record CreateByCluster(String name, String queue, String consumed, long retentionMs, boolean isChosen)
            implements Step {

        @Override
        public String description() {
            return "let the cluster create topic %s: retention.ms=%d".formatted(name, retentionMs);
        }

        @Override
        public List<Permission> permissions() {
            var needed = new ArrayList<>(new BeginReading(queue, consumed).permissions());
            if (isChosen) needed.add(Permission.onGroup(Operation.ALTER_CONFIGS, queue));
            return needed;
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var request =
                    DEAD_LETTER_TOPIC.request(new DeadLetterTopicOperation.Creation(queue, consumed, retentionMs));
            var response = kafka.send(Call.of(request));
            ClientException.check(response.errorCode(), response.errorMessage(), Subject.topic(name));
        }
    }
}
