package io.millrace.client.queue;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.alter.KeySearch;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.client.queue.QueueRetention.Keeping;
import io.millrace.client.queue.QueueSource.Claim;
import io.millrace.client.topic.AddPartitions;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.access.Operation;
import io.millrace.wire.FirstUse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Creates a queue: the settings of its group, its topic, its dead-letter topic, and the group itself.
///
/// The settings come before the topic, so that a worker that waits for the topic skips nothing. The plan leaves
/// out what exists, so a repeated creation completes the queue. An instance is the state from which the plan
/// follows.
public final class QueueCreation {

    /// Records of aborted transactions, such as those of a failed redrive, are no jobs.
    private static final Map<String, String> REQUIRED_GROUP_SETTINGS = Map.of(
            GroupSettings.SHARE_OFFSET_RESET.name(),
            "earliest",
            GroupSettings.SHARE_ISOLATION.name(),
            "read_committed");

    /// Without a pause, a short failure of something that the workers need would use up all retries.
    static final long BACKOFF_MS = 1_000;

    /// A node takes a moment to learn of the topic that another client has created. After these attempts that is
    /// an error.
    private static final int MAX_ATTEMPTS = 100;

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// @param isNew     false if the queue existed already
    /// @param isChanged whether a part was created or changed
    /// @param warnings  what the user should know, as parts of sentences
    public record Result(boolean isNew, boolean isChanged, List<String> warnings) {}

    private final NewQueue wanted;
    private final QueueParts parts;
    private final QueueSource source;
    private final DeadLetterTopic deadLetters;
    private final boolean isDeadLetterTopicAutomatic;
    private final boolean mayAddPartitions;
    private final int plannedPartitions;
    private final Keeping keeping;

    private QueueCreation(RequestSender kafka, NewQueue wanted, Plan earlier) throws IOException, InterruptedException {
        var name = wanted.name();
        var problem = TopicNameRules.validate(name);
        if (problem.isPresent())
            throw new ClientException(
                    new Failure.OutOfRange("a queue is named like a topic: " + problem.get(), "choose another name"));
        this.wanted = wanted;
        this.parts = QueueParts.find(kafka, name);
        if (parts.group() == null && GroupListing.read(kafka).isOfOtherType(name))
            throw conflict(
                    "%s is the name of a consumer group".formatted(name),
                    "choose another name, or see: millrace group describe " + shellWord(name));
        if (!wanted.settings().equals(QueueSettings.NONE)) parts.config().requireKnown(kafka);
        QueueLimits.check(kafka, parts.config(), wanted.settings());
        this.source = QueueSource.find(kafka, parts, wanted, topicsOf(earlier));
        this.keeping = Keeping.in(kafka);
        this.deadLetters = DeadLetterTopic.find(kafka, parts);
        this.isDeadLetterTopicAutomatic = DeadLetterTopic.isCreatedByCluster(kafka);
        this.mayAddPartitions = source.claim() == Claim.TAKE_OVER
                || (source.claim() == Claim.SHARE && wanted.partitions() != null && mayGrowForOthers(kafka, name));
        this.plannedPartitions = plannedPartitions(kafka, topicsOf(earlier).get(wanted.topicName()));
    }

    /// The other readers of the topic may rely on the order of its keys.
    private static boolean mayGrowForOthers(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return QueueSource.isAllowed(kafka, Operation.ALTER, topic)
                && KeySearch.in(kafka, TopicMetadata.require(kafka, topic)) == KeySearch.Keys.NONE;
    }

    /// How many partitions the topic gets; 0 if it stays as it is.
    ///
    /// @param planned the topic, if an earlier step creates it
    private int plannedPartitions(RequestSender kafka, @Nullable TopicSpec planned)
            throws IOException, InterruptedException {
        var chosen = planned == null ? wanted.partitions() : planned.partitions();
        if (source.exists()) return mayAddPartitions && chosen != null ? chosen : 0;
        if (chosen != null) return chosen;
        var usual = ResourceConfig.ofAnyNode(kafka).number("num.partitions");
        return usual == null ? 1 : usual.intValue();
    }

    /// Runs the [#plan], and plans again if a producer or another creation makes one of its topics first.
    public static Result create(RequestSender kafka, NewQueue wanted) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            var creation = new QueueCreation(kafka, wanted, Plan.of());
            var plan = creation.plan();
            try {
                plan.run(kafka);
                return new Result(creation.isNew(), !plan.steps().isEmpty(), plan.warnings());
            } catch (ClientException e) {
                boolean isOvertaken = e.is(Errors.TOPIC_ALREADY_EXISTS)
                        || (e.is(Errors.INVALID_PARTITIONS) && creation.mayAddPartitions);
                if (!isOvertaken || attempt == MAX_ATTEMPTS) throw e;
            }
            Thread.sleep(RETRY_DELAY);
        }
    }

    /// Lets an existing queue read a further topic or view, from its first record.
    public static void addTopic(RequestSender kafka, String queue, String topic)
            throws IOException, InterruptedException {
        Plan.of(new BeginReading(queue, topic)).run(kafka);
    }

    /// Has no steps if the queue is complete.
    ///
    /// @throws ClientException if a name is taken, a value is not allowed, or the queue exists with other settings
    public static Plan plan(RequestSender kafka, NewQueue wanted) throws IOException, InterruptedException {
        return plan(kafka, wanted, Plan.of());
    }

    /// @param earlier runs first, and may create the topic or view that the queue reads
    public static Plan plan(RequestSender kafka, NewQueue wanted, Plan earlier)
            throws IOException, InterruptedException {
        return new QueueCreation(kafka, wanted, earlier).plan();
    }

    private Plan plan() throws ClientException {
        requireFreeNames();
        if (!isNew()) requireSameSettings();
        var begun = parts.begun().get(wanted.topicName());
        // workers begin in further partitions by themselves
        boolean hasBegun = begun != null
                && (begun.containsAll(source.topic().leaders().keySet())
                        || !parts.workers().isEmpty());
        var group = isNew() ? Plan.of(ChangeSettings.ofGroup(wanted.name(), groupConfig())) : recording();
        // the settings of a deleted group stay, but its pause was not meant for this queue
        if (parts.group() == null && Boolean.TRUE.equals(parts.isPaused()))
            group = group.then(Plan.of(new QueuePause(wanted.name(), false)));
        var topic = wanted.topic() == null ? ownTopic() : sharedTopic();
        // with the settings of its group, a queue on a topic that others read may count as complete
        boolean isTopicFirst = source.claim() == Claim.SHARE || source.claim() == Claim.READ;
        return (isTopicFirst ? topic.then(group) : group.then(topic))
                .then(deadLetters.creation(wanted, source.maxBytes(), isDeadLetterTopicAutomatic))
                .then(hasBegun ? Plan.of() : beginning());
    }

    /// A share group with Kafka's isolation level of a queue counts as created, but the nodes do not keep its
    /// jobs.
    private Plan recording() {
        var config = parts.config();
        return keeping == Keeping.KEPT && config.isKnown() && !GroupSettings.isQueue(config.ownNames())
                ? config.change(Map.of(GroupSettings.QUEUE_TOPICS.name(), String.join(",", parts.topics())))
                : Plan.of();
    }

    private Plan beginning() {
        var step = new BeginReading(wanted.name(), wanted.topicName(), plannedPartitions);
        if (!resumes()) return Plan.of(step);
        var warning =
                ("the queue begins at the first job that the deleted queue of this name has not finished; to begin"
                                + " with the first record instead, type: millrace group reset-offsets %s --to earliest --execute")
                        .formatted(shellWord(wanted.name()));
        return new Plan(List.of(step), List.of(warning));
    }

    /// Whether a deleted queue of this name has left its progress in the topic.
    private boolean resumes() {
        return RememberProgress.stored(parts.config())
                .byTopic()
                .containsKey(source.topic().id().toString());
    }

    private static Map<String, TopicSpec> topicsOf(Plan plan) {
        var topics = new HashMap<String, TopicSpec>();
        for (var step : plan.steps())
            if (step instanceof CreateTopics(var specs)) for (var spec : specs) topics.put(spec.name(), spec);
        return topics;
    }

    /// A group that only its workers have made is no queue yet.
    private boolean isNew() {
        return !parts.begun().containsKey(wanted.topicName())
                || source.claim() == Claim.TAKE_OVER
                || (parts.config().isKnown() && !parts.isConfigured());
    }

    private void requireFreeNames() throws ClientException {
        var name = wanted.name();
        if (!parts.topics().isEmpty() && !parts.topics().contains(wanted.topicName()))
            throw conflict(
                    "queue %s exists, and reads %s".formatted(name, String.join(", ", parts.topics())),
                    "choose another name, or see: millrace queue describe " + shellWord(name));
        if (wanted.topic() == null && source.exists() && source.claim() == Claim.NONE && !parts.owns(source.config()))
            throw conflict(
                    "topic %s exists, and was not made for a queue".formatted(name),
                    "choose another name, or read the topic as it is with: millrace queue create %s --topic %s"
                            .formatted(shellWord(name), shellWord(name)));
        boolean describesTopic = wanted.partitions() != null
                || wanted.replicas() != null
                || !wanted.settings().topicConfig().isEmpty();
        if (wanted.topic() != null && describesTopic)
            throw conflict(
                    "partitions, replicas, time to live and delay belong to topic %s and all its groups"
                            .formatted(wanted.topic()),
                    "leave them out; to change the topic, see: millrace topic alter --help");
    }

    private void requireSameSettings() throws ClientException {
        var differences =
                new ArrayList<>(parts.config().differences(wanted.settings().groupConfig()));
        differences.addAll(source.config().differences(wanted.settings().topicConfig()));
        if (!differences.isEmpty())
            throw conflict(
                    "queue %s exists with other settings: %s".formatted(wanted.name(), String.join(", ", differences)),
                    "change them with: millrace queue alter " + shellWord(wanted.name()));
    }

    private Map<String, String> groupConfig() {
        var config = new TreeMap<>(REQUIRED_GROUP_SETTINGS);
        var backoff = GroupSettings.SHARE_BACKOFF.name();
        long backoffMs = Math.min(
                BACKOFF_MS, Objects.requireNonNullElse(wanted.settings().maxBackoffMs(), BACKOFF_MS));
        var own = parts.config().ownNames().contains(backoff) ? parts.config().text(GroupSettings.SHARE_BACKOFF) : null;
        config.put(backoff, own == null ? Long.toString(backoffMs) : own);
        config.putAll(wanted.settings().groupConfig(parts.config()));
        if (keeping == Keeping.KEPT) {
            var topics = new TreeSet<>(parts.topics());
            topics.add(wanted.topicName());
            config.put(GroupSettings.QUEUE_TOPICS.name(), String.join(",", topics));
        }
        return config;
    }

    /// Who else has read the topic decides only whether finished jobs go at once, or with its retention.
    private Plan ownTopic() throws ClientException {
        var name = wanted.name();
        var config = wanted.settings().topicConfig();
        boolean isClaimed = source.claim() == Claim.TAKE_OVER || source.claim() == Claim.SHARE;
        if (source.exists() && !isClaimed)
            return source.config().change(config).then(partitions()).then(new Plan(List.of(), warningsOfOwnTopic()));
        boolean keepsFinishedJobs = wanted.keepsFinishedJobs() || source.claim() == Claim.SHARE;
        config.putAll(QueueRetention.settings(name, keepsFinishedJobs, keeping));
        var warnings = new ArrayList<String>();
        if (!source.exists()) {
            var topic = new TopicSpec(name, wanted.partitions(), wanted.replicas(), config);
            return new Plan(List.of(new CreateTopics(topic)), warnings);
        }
        if (wanted.replicas() != null)
            config.put(
                    TopicSettings.REPLICATION_FACTOR.name(), wanted.replicas().toString());
        if (keepsFinishedJobs) warnings.add(otherReadersWarning(name));
        else
            warnings.add(
                    "a client has used topic %s first; from now on it deletes the records that the queue has finished"
                            .formatted(name));
        var change = ChangeSettings.ofTopic(name, config);
        return partitions().then(new Plan(List.of(keepsFinishedJobs ? change : new TakeOverTopic(change)), warnings));
    }

    /// For a topic that a queue takes over without deleting its finished jobs at once.
    public static String otherReadersWarning(String topic) {
        return "other clients may have read topic %s, so finished jobs stay for its retention.ms".formatted(topic);
    }

    /// For an existing topic whose retention stays as it is.
    private List<String> warningsOfOwnTopic() {
        var name = wanted.name();
        var warnings = new ArrayList<>(retentionWarnings());
        if (source.claim() == Claim.READ && !QueueRetention.isChosen(source.config()))
            warnings.add("you may not change the settings of topic %s; let an administrator repeat this creation"
                    .formatted(name));
        // an earlier release has deleted that queue, and has not stored its progress
        if (!parts.isConfigured()
                && !resumes()
                && QueueRetention.keepsFinishedJobs(name, source.config())
                && source.config().ownNames().contains(TopicSettings.RETENTION.name()))
            warnings.add(
                    ("jobs that an earlier queue has finished in topic %1$s are delivered again; to skip all its jobs,"
                                    + " type: millrace queue purge %2$s")
                            .formatted(name, shellWord(name)));
        return warnings;
    }

    private List<String> retentionWarnings() {
        return QueueRetention.warnings(wanted.name(), wanted.topicName(), source.config(), keeping);
    }

    /// Nobody has chosen the partitions of a topic that its first use has created, so they are no conflict.
    private Plan partitions() throws ClientException {
        int present = source.topic().leaders().size();
        if (wanted.partitions() == null || wanted.partitions() == present) return Plan.of();
        // the keys of the jobs that it has would move
        boolean isOrdered = "key".equals(wanted.settings().order())
                || (!isNew() && "key".equals(parts.config().text(GroupSettings.SHARE_ORDER)));
        if (mayAddPartitions && !isOrdered && wanted.partitions() > present)
            return Plan.of(new AddPartitions(wanted.name(), present, wanted.partitions()));
        var detail = "topic %s exists with another number of partitions: %d".formatted(wanted.name(), present);
        var advice = "add partitions with: millrace topic alter %s --partitions N".formatted(shellWord(wanted.name()));
        if (!FirstUse.hasCreated(source.topic().id())) throw conflict(detail, advice);
        return new Plan(List.of(), List.of(detail + "; " + advice));
    }

    /// A topic that deletes what its groups have consumed must wait for this queue, too.
    private Plan sharedTopic() {
        var config = source.config();
        var consumers = config.consumers();
        boolean isIgnored = !consumers.isEmpty()
                && !consumers.contains(wanted.name())
                && !consumers.contains(TopicSettings.ALL_CONSUMERS);
        var warnings = new ArrayList<>(retentionWarnings());
        if (isNew() && parts.begun().containsKey(wanted.topicName()))
            warnings.add("workers have begun already, perhaps after the first record; to go back, stop them and type:"
                    + " millrace group reset-offsets %s --to earliest --execute".formatted(shellWord(wanted.name())));
        return new Plan(
                isIgnored ? List.of(new ChangeConsumers(config.name(), wanted.name(), true)) : List.of(), warnings);
    }

    private static ClientException conflict(String detail, String advice) {
        return new ClientException(new Failure.Conflict(detail, advice));
    }
}
