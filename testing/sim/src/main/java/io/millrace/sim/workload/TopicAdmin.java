package io.millrace.sim.workload;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Creates and deletes topics, and retries until that succeeds. Runs on the client's event loop.
public final class TopicAdmin {

    private static final int CREATE_TOPICS = 7;
    private static final int DELETE_TOPICS = 6;
    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final int RESPONSE_TIMEOUT_MS = 6_000;

    /// Errors after which the request may have been executed or not, or is executed later: another node may have
    /// forwarded it to a controller that did not respond.
    static final Set<Errors> UNKNOWN_OUTCOME = Set.of(Errors.REQUEST_TIMED_OUT, Errors.NOT_CONTROLLER);

    private final SimKafkaClient client;
    private final Set<Uuid> knownIds = new HashSet<>();

    /// The number of unanswered CreateTopics requests for each name: any of them may still be executed.
    private final Map<String, Integer> unanswered = new HashMap<>();

    public TopicAdmin(SimKafkaClient client) {
        this.client = client;
    }

    public SimKafkaClient client() {
        return client;
    }

    /// Creates a topic and completes with its id. No other client may create a topic of that name.
    public Promise<Uuid> create(TopicSpec spec) {
        var created = new Promise<Uuid>();
        create(spec, created);
        return created;
    }

    private void create(TopicSpec spec, Promise<Uuid> created) {
        client.<CreateTopicsResponseData>send(client.randomNode(), request(spec), CREATE_TOPICS, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    var response =
                            result.map(all -> all.topics().iterator().next()).orElse(null);
                    var code = response == null ? Errors.REQUEST_TIMED_OUT : Errors.forCode(response.errorCode());
                    if (UNKNOWN_OUTCOME.contains(code)) unanswered.merge(spec.name(), 1, Integer::sum);
                    boolean mayBeOurs =
                            code == Errors.TOPIC_ALREADY_EXISTS && unanswered.getOrDefault(spec.name(), 0) > 0;
                    if (response != null && code == Errors.NONE) onCreated(spec, response.topicId(), created);
                    else if (mayBeOurs) replace(spec, created);
                    else retry("creating", spec, code, () -> create(spec, created));
                });
    }

    /// Deletes a topic; completes when it is gone.
    public Promise<Boolean> delete(TopicSpec spec, Uuid id) {
        var deleted = new Promise<Boolean>();
        delete(spec, id, false, deleted);
        return deleted;
    }

    private void delete(TopicSpec spec, Uuid id, boolean mayBeGone, Promise<Boolean> deleted) {
        var request = new DeleteTopicsRequestData()
                .setTopics(List.of(new DeleteTopicState().setName(null).setTopicId(id)))
                .setTimeoutMs(REQUEST_TIMEOUT_MS);
        client.<DeleteTopicsResponseData>send(client.randomNode(), request, DELETE_TOPICS, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    var code = result.map(all -> all.responses().iterator().next())
                            .map(response -> Errors.forCode(response.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (code == Errors.NONE || (mayBeGone && code == Errors.UNKNOWN_TOPIC_ID)) {
                        client.simulation().trace(() -> spec.name() + " is deleted");
                        deleted.complete(true);
                    } else {
                        retry(
                                "deleting",
                                spec,
                                code,
                                () -> delete(spec, id, mayBeGone || UNKNOWN_OUTCOME.contains(code), deleted));
                    }
                });
    }

    private void retry(String action, TopicSpec spec, Errors code, Runnable work) {
        if (!UNKNOWN_OUTCOME.contains(code)
                && code != Errors.INVALID_REPLICATION_FACTOR) // until enough nodes are there
        throw new InvariantViolation("M1", "%s topic %s failed with %s".formatted(action, spec, code));
        scheduleRetry(work);
    }

    /// An earlier request has created the topic, perhaps with other configs: deletes it and creates it again.
    /// Some nodes may still return the previous topic of that name.
    private void replace(TopicSpec spec, Promise<Uuid> created) {
        client.metadata().invalidate(spec.name());
        client.metadata().topic(spec.name()).thenAccept(topic -> {
            if (knownIds.contains(topic.id())) {
                scheduleRetry(() -> replace(spec, created));
                return;
            }
            knownIds.add(topic.id());
            unanswered.merge(spec.name(), -1, Integer::sum);
            delete(spec, topic.id()).thenAccept(_ -> create(spec, created));
        });
    }

    private void onCreated(TopicSpec spec, Uuid id, Promise<Uuid> created) {
        if (!knownIds.add(id))
            throw new InvariantViolation("R12", "the new topic %s has the id of an earlier one".formatted(spec));
        client.simulation().trace(() -> "created topic " + spec);
        created.complete(id);
    }

    private static CreateTopicsRequestData request(TopicSpec spec) {
        var settings = new CreatableTopicConfigCollection();
        spec.settings()
                .forEach((name, value) ->
                        settings.add(new CreatableTopicConfig().setName(name).setValue(value)));
        var topics = new CreatableTopicCollection();
        topics.add(new CreatableTopic()
                .setName(spec.name())
                .setNumPartitions(spec.partitions())
                .setReplicationFactor((short) spec.replicas())
                .setConfigs(settings));
        return new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(REQUEST_TIMEOUT_MS);
    }

    private void scheduleRetry(Runnable work) {
        client.loop()
                .schedule(TimeUnit.MILLISECONDS.toNanos(20 + client.random().nextInt(200)), work);
    }
}
