package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.queue.NewQueue;
import io.millrace.client.queue.QueueChanges;
import io.millrace.client.queue.QueueCreation;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.queue.QueueSettings;
import io.millrace.client.queue.TakeOverTopic;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.ConfigKey;
import io.millrace.config.TopicSettings;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A queue in the file. Its fields are the options of `queue create`.
///
/// @param topic describes the queue's own topic
record QueueEntry(NewQueue queue, TopicEntry topic) {

    private static final List<String> FIELDS = List.of(
            "name",
            "topic",
            "partitions",
            "keep-order",
            "replicas",
            "config",
            "retries",
            "backoff",
            "max-backoff",
            "order",
            "priority",
            "lock",
            "ttl",
            "delay",
            "keep-dead");

    /// The settings that a queue gives its topic.
    private static final List<String> QUEUE_SETTINGS = Stream.of(
                    TopicSettings.CLEANUP_POLICY,
                    TopicSettings.RETENTION_CONSUMERS,
                    TopicSettings.RETENTION,
                    TopicSettings.RETENTION_BYTES,
                    TopicSettings.DELIVERY_DELAY,
                    TopicSettings.DELIVERY_DELAY_MS,
                    TopicSettings.DELIVERY_TTL)
            .map(ConfigKey::name)
            .toList();

    static QueueEntry of(Entry entry) throws CommandException {
        entry.removeDefaults();
        entry.allow(FIELDS);
        var topic = TopicEntry.of(entry);
        for (var field : List.of("partitions", "keep-order", "replicas", "config", "ttl", "delay"))
            if (entry.has("topic") && entry.has(field))
                throw entry.invalid(
                        field, "%s belongs to topic %s and all its groups".formatted(field, entry.text("topic")));
        boolean keepsFinishedJobs = "".equals(topic.config().get(TopicEntry.CONSUMERS));
        for (var setting : QUEUE_SETTINGS)
            if (topic.config().containsKey(setting)
                    && !(setting.equals(TopicEntry.CONSUMERS) && (topic.namesConsumers() || keepsFinishedJobs)))
                throw entry.invalid("config", "a queue sets %s itself".formatted(setting));
        var retries = entry.count("retries", Short.MAX_VALUE);
        var settings = new QueueSettings(
                retries == null ? null : Long.valueOf(retries),
                entry.parsed("backoff", QueueEntry::millis),
                entry.parsed("max-backoff", QueueEntry::millis),
                entry.oneOf("order", List.of("key", "none")),
                entry.flag("priority"),
                entry.parsed("lock", QueueEntry::millis),
                entry.parsed("ttl", text -> DurationFormat.parseMs(text, QueueSettings::parseTtlMs)),
                entry.parsed("delay", QueueEntry::millis),
                entry.parsed("keep-dead", text -> DurationFormat.parseMs(text, QueueSettings::parseDeadRetentionMs)));
        return new QueueEntry(
                new NewQueue(
                        topic.name(),
                        entry.text("topic"),
                        topic.partitions(),
                        topic.replicas(),
                        settings,
                        keepsFinishedJobs),
                topic);
    }

    boolean hasOwnTopic() {
        return queue.topic() == null;
    }

    /// @param earlier may create the topic that the queue reads
    /// @param readers the queues of the file for which the queue's own topic must wait from the beginning
    Plan plan(RequestSender kafka, ExistingTopics existing, Plan earlier, Collection<String> readers) throws Exception {
        var own = topic.namesConsumers() ? topic.keptFor(readers) : topic;
        boolean changesTopic = hasOwnTopic() && existing.has(queue.name());
        var found = existing.queue(queue.name()).orElse(null);
        if (found != null && found.topicName().equals(queue.topicName())) {
            boolean lacksOwnTopic = hasOwnTopic() && found.topic() != null;
            if (!lacksOwnTopic || new QueueQueries(kafka).sharesTopicOfItsName(queue.name()))
                // the cluster protects the order of keys only when the queue has it
                return (lacksOwnTopic ? completion(kafka, earlier, readers) : Plan.of())
                        .then(QueueChanges.plan(kafka, queue.name(), queue.settings()))
                        .then(changesTopic ? own.plan(kafka, existing) : Plan.of());
        }
        var settings = new TopicEntry(topic.entry(), topic.name(), null, false, null, own.config());
        return creation(kafka, queue, earlier, readers).then(changesTopic ? settings.plan(kafka, existing) : Plan.of());
    }

    /// Gives the topic of an existing queue the settings of a queue's own topic.
    private Plan completion(RequestSender kafka, Plan earlier, Collection<String> readers) throws Exception {
        var unchanged = new NewQueue(queue.name(), null, null, null, QueueSettings.NONE, queue.keepsFinishedJobs());
        return creation(kafka, unchanged, earlier, readers);
    }

    private Plan creation(RequestSender kafka, NewQueue wanted, Plan earlier, Collection<String> readers)
            throws Exception {
        var creation = QueueCreation.plan(kafka, wanted, earlier);
        var steps =
                creation.steps().stream().map(step -> withConfig(step, readers)).toList();
        var warnings = new ArrayList<>(creation.warnings());
        if (steps.stream().anyMatch(CreateTopics.class::isInstance)) warnings.addAll(topic.creationWarnings());
        // the entry says who needs the finished jobs
        if (topic.namesConsumers()) warnings.removeIf(QueueCreation.otherReadersWarning(wanted.name())::equals);
        return new Plan(steps, warnings);
    }

    private Step withConfig(Step step, Collection<String> readers) {
        if (step instanceof TakeOverTopic(var settings))
            return new TakeOverTopic(ChangeSettings.ofTopic(queue.name(), merged(settings.changes(), readers)));
        if (step instanceof ChangeSettings takeover && takeover.changes().containsKey(TopicEntry.CONSUMERS))
            return ChangeSettings.ofTopic(queue.name(), merged(takeover.changes(), readers));
        if (!(step instanceof CreateTopics(var created))
                || !created.getFirst().name().equals(queue.name())) return step;
        var config = merged(created.getFirst().config(), readers);
        return new CreateTopics(new TopicSpec(queue.name(), queue.partitions(), queue.replicas(), config));
    }

    /// The entry's settings, and those that a creation gives the topic. Finished jobs that the creation keeps for
    /// other readers stay, unless the entry names the groups that need them.
    private Map<String, @Nullable String> merged(
            Map<String, ? extends @Nullable String> ofCreation, Collection<String> readers) {
        boolean keepsFinishedJobs = "".equals(ofCreation.get(TopicEntry.CONSUMERS)) && !topic.namesConsumers();
        var own = keepsFinishedJobs ? topic : topic.keptFor(readers);
        Map<String, @Nullable String> config = new TreeMap<String, @Nullable String>(own.config());
        ofCreation.forEach(config::putIfAbsent);
        if (!keepsFinishedJobs) TopicSettings.WITHOUT_RETENTION.forEach(config::putIfAbsent);
        return config;
    }

    /// The settings of a queue's topic that no field of the queue stands for.
    static Map<String, String> furtherConfig(ExistingTopics existing, String topic)
            throws IOException, InterruptedException {
        var config = existing.config(topic);
        config.keySet().removeAll(QUEUE_SETTINGS);
        return config;
    }

    static List<?> export(ExistingTopics existing, Selection selection, boolean withDefaults)
            throws IOException, InterruptedException {
        var entries = new ArrayList<Object>();
        for (var name : existing.shareGroups().keySet()) {
            if (!selection.includes(OwnedObject.queue(name))) continue;
            var queue = existing.queue(name).orElse(null);
            if (queue == null) {
                selection.leaveOut("queue " + name, "only its workers have made it");
                continue;
            }
            for (var topic : existing.shareGroups().getOrDefault(name, List.of()))
                if (!topic.equals(queue.topicName()))
                    selection.leaveOut("topic %s of queue %s".formatted(topic, name), "an entry has one topic");
            var entry = chosenFields(existing, queue);
            var complete = withDefaults ? existing.queueWithDefaults(name).orElse(null) : null;
            if (complete != null)
                entry = ClusterFile.withDefaults(
                        entry, fields(complete, queue.topic() == null ? existing.replicas(name) : null));
            if (queue.topic() == null)
                entry.putAll(ClusterFile.entry("config", exportedConfig(existing, name, selection)));
            entries.add(entry);
        }
        return entries;
    }

    /// The fields whose values somebody has chosen in the cluster, without `config`.
    Map<String, @Nullable Object> chosenFields(ExistingTopics existing) throws IOException, InterruptedException {
        var found = existing.queue(queue.name());
        return found.isPresent() ? chosenFields(existing, found.get()) : Map.of();
    }

    private static Map<String, @Nullable Object> chosenFields(ExistingTopics existing, NewQueue queue)
            throws IOException, InterruptedException {
        return fields(queue, queue.topic() == null ? existing.chosenReplicas(queue.name()) : null);
    }

    private static Map<String, @Nullable Object> fields(NewQueue queue, @Nullable Integer replicas) {
        var settings = queue.settings();
        return ClusterFile.entry(
                "name", queue.name(),
                "topic", queue.topic(),
                "partitions", queue.partitions(),
                "replicas", replicas,
                "retries", settings.retries(),
                "backoff", time(settings.backoffMs()),
                "max-backoff", time(settings.maxBackoffMs()),
                "order", settings.order(),
                "priority", settings.priority(),
                "lock", time(settings.lockMs()),
                "ttl", time(settings.ttlMs()),
                "delay", time(settings.delayMs()),
                "keep-dead", time(settings.deadRetentionMs()));
    }

    private static Map<String, Object> exportedConfig(ExistingTopics existing, String topic, Selection selection)
            throws IOException, InterruptedException {
        var config = selection.settings(OwnedObject.topic(topic), furtherConfig(existing, topic));
        var consumers = existing.consumers(topic);
        if (consumers.size() != 1) config.put(TopicEntry.CONSUMERS, String.join(",", consumers));
        return TopicEntry.export(config);
    }

    private static long millis(String time) {
        return DurationFormat.parse(time).toMillis();
    }

    /// The exact time, such as `1h30m`.
    static @Nullable String time(@Nullable Long millis) {
        if (millis == null) return null;
        if (millis <= 0) return millis == 0 ? "0s" : QueueSettings.FOREVER;
        var time = Duration.ofMillis(millis);
        return Stream.of(
                        time.toDays() + "d",
                        time.toHoursPart() + "h",
                        time.toMinutesPart() + "m",
                        time.toSecondsPart() + "s",
                        time.toMillisPart() + "ms")
                .filter(part -> !part.startsWith("0"))
                .collect(Collectors.joining());
    }
}
