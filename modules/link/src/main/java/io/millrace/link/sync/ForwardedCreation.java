package io.millrace.link.sync;

import io.millrace.config.ViewSettings;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.Call;
import io.millrace.link.connection.SourceText;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.request.ConcurrencyLimiter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Creates the topics of clients at the source while a link forwards, if the link selects them. They then come
/// back as mirrors. A local topic would take other records than its namesake at the source.
public final class ForwardedCreation {

    private static final int SOURCE_TIMEOUT_MS = 5_000;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_POLLS = 200;

    /// Clients ask for a missing topic again and again. The source hears of it once in this time.
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);

    /// Each needs a connection; further topics wait.
    private static final int MAX_RUNNING = 4;

    /// Further topics are requested when their clients ask again.
    private static final int MAX_REQUESTED = 64;

    private final LocalCluster cluster;
    private final Sources sources;
    private final ConcurrencyLimiter limiter = new ConcurrencyLimiter(MAX_RUNNING);

    /// What the source has said about the topics that clients have just asked for.
    private final Map<String, Errors> requested = new HashMap<>();

    public ForwardedCreation(LocalCluster cluster, Sources sources) {
        this.cluster = cluster;
        this.sources = sources;
    }

    /// The link whose source creates a topic; empty if this cluster does. Any thread.
    public static Optional<Link> linkOf(ClusterImage image, NewTopic topic) {
        if (topic.setting(ViewSettings.SOURCE.name()) != null
                || image.readableTopic(topic.name()).isPresent()) return Optional.empty();
        return image.links().all().stream()
                .filter(link -> forwards(link, topic.name()))
                .findFirst();
    }

    /// Whether the link forwards, and selects this local name.
    public static boolean forwards(Link link, String name) {
        var prefix = link.spec().prefix();
        return link.mode() == Link.Mode.FORWARDING
                && !TopicNameRules.isInternal(name)
                && TopicNameRules.validate(name).isEmpty()
                && !name.equals(TopicNameRules.SCHEMAS)
                && name.startsWith(prefix)
                && link.spec().topics().matches(name.substring(prefix.length()));
    }

    private static String sourceName(Link link, NewTopic topic) {
        return topic.name().substring(link.spec().prefix().length());
    }

    /// Asks the source for a topic as a client would, so the source decides whether it creates topics on demand.
    /// Does not wait: the client asks again.
    public CreatedTopic request(Link link, NewTopic topic) {
        var name = topic.name();
        if (requested.size() < MAX_REQUESTED && requested.putIfAbsent(name, Errors.LEADER_NOT_AVAILABLE) == null) {
            var request = new MetadataRequestData()
                    .setTopics(
                            List.of(new MetadataRequestData.MetadataRequestTopic().setName(sourceName(link, topic))));
            send(link, Call.of(request, 7, 12, MetadataResponseData.class)).thenAccept(reply -> {
                if (reply instanceof Result.Success<MetadataResponseData>(var response)
                        && response.topics().stream()
                                .anyMatch(found -> found.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()))
                    requested.put(name, Errors.TOPIC_AUTHORIZATION_FAILED);
                cluster.loop().schedule(REPEAT_NS, () -> requested.remove(name));
            });
        }
        return new CreatedTopic(name, requested.getOrDefault(name, Errors.LEADER_NOT_AVAILABLE), null, null, Map.of());
    }

    /// Completes when the mirror exists. The source places the replicas.
    public Promise<CreatedTopic> create(Link link, NewTopic topic) {
        var call = Call.of(requestOf(link, topic), 2, 7, CreateTopicsResponseData.class);
        return send(link, call)
                .map(response -> response.topics().iterator().next())
                .result()
                .flatMap(reply -> {
                    if (!(reply instanceof Result.Success<CreateTopicsResponseData.CreatableTopicResult>(var result)))
                        return refused(link, topic, Errors.REQUEST_TIMED_OUT, reply.problem());
                    var code = Errors.forCode(result.errorCode());
                    if (code == Errors.NONE) return awaitMirror(link, topic, MAX_POLLS);
                    var message = Objects.requireNonNullElse(result.errorMessage(), code.name());
                    return refused(link, topic, code, SourceText.excerpt(message));
                });
    }

    private static CreateTopicsRequestData requestOf(Link link, NewTopic topic) {
        int partitions = topic.assignments().isEmpty()
                ? topic.partitions()
                : topic.assignments().size();
        var wanted = new CreateTopicsRequestData.CreatableTopic()
                .setName(sourceName(link, topic))
                .setNumPartitions(partitions)
                .setReplicationFactor((short) topic.replicationFactor());
        for (var setting : topic.configs())
            wanted.configs()
                    .add(new CreateTopicsRequestData.CreatableTopicConfig()
                            .setName(setting.name())
                            .setValue(setting.value()));
        var request = new CreateTopicsRequestData().setTimeoutMs(SOURCE_TIMEOUT_MS);
        request.topics().add(wanted);
        return request;
    }

    private <R extends ApiMessage> Task<R> send(Link link, Call<R> call) {
        if (link.isPaused()) return Task.failed("the link is paused");
        return limiter.submit(
                () -> Sources.use(sources.open(link, cluster.loop()), source -> source.sendToController(call)));
    }

    private Promise<CreatedTopic> awaitMirror(Link link, NewTopic topic, int pollsLeft) {
        var image = cluster.image();
        var mirror = image.topic(topic.name());
        if (mirror.isPresent())
            return Promise.completed(new CreatedTopic(
                    topic.name(), Errors.NONE, null, mirror.get(), image.config(ConfigResource.topic(topic.name()))));
        if (pollsLeft == 0)
            return refused(link, topic, Errors.REQUEST_TIMED_OUT, "it exists there, but has no mirror yet");
        return cluster.after(POLL_NS).flatMap(_ -> awaitMirror(link, topic, pollsLeft - 1));
    }

    private static Promise<CreatedTopic> refused(Link link, NewTopic topic, Errors code, String reason) {
        var message = "While link %s forwards, %s is created at its source, unless the link excludes it: %s"
                .formatted(link.name(), topic.name(), reason);
        return Promise.completed(new CreatedTopic(topic.name(), code, message, null, Map.of()));
    }
}
