package io.millrace.cli.rabbitmq;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.rabbitmq.ImportPlan.PlannedQueue;
import io.millrace.cli.rabbitmq.ImportPlan.PlannedTopic;
import io.millrace.cli.rabbitmq.ReportLine.Result;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.queue.NewQueue;
import io.millrace.client.queue.QueueCreation;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.TopicSpec;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Creates what a plan has and the cluster lacks. What exists is never changed. What is refused fails alone, with
/// the views and queues that depend on it.
final class ImportRun {

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final int MAX_ATTEMPTS = 100;

    private interface Step {

        /// Returns whether the thing was missing.
        boolean run() throws Exception;
    }

    private final RequestSender kafka;
    private final @Nullable Integer partitions;
    private final boolean isDryRun;
    private final Consumer<ReportLine> report;
    private final Set<String> existingTopics = new HashSet<>();
    private final Map<String, GroupType> existingGroups = new HashMap<>();
    private final Set<String> failed = new HashSet<>();

    /// @param partitions of new topics; null for the cluster's default
    ImportRun(RequestSender kafka, @Nullable Integer partitions, boolean isDryRun, Consumer<ReportLine> report) {

        this.kafka = kafka;
        this.partitions = partitions;
        this.isDryRun = isDryRun;
        this.report = report;
    }

    void run(ImportPlan plan) throws Exception {
        for (var topic : TopicMetadata.overview(kafka)) existingTopics.add(topic.name());
        for (var group : GroupCatalog.read(kafka))
            existingGroups.put(group.groupId(), GroupType.parse(group.groupType()));
        for (var topic : plan.topics()) attempt("topic", topic.name(), topic.detail(), () -> create(topic));
        for (var queue : plan.queues()) {
            for (var view : queue.views()) attempt("view", view.name(), view.detail(), () -> create(view));
            if (isCutOver(queue))
                report.accept(new ReportLine(
                        Result.EXISTS,
                        "queue",
                        queue.name(),
                        "keeps its view, although the file has no bindings for it"));
            else attempt("queue", queue.name(), describe(queue), () -> create(queue));
        }
        plan.remarks().forEach(report);
    }

    /// A queue that has moved has lost its bindings in RabbitMQ.
    private boolean isCutOver(PlannedQueue queue) throws Exception {
        var name = queue.name();
        return queue.views().isEmpty()
                && existingGroups.get(name) == GroupType.SHARE
                && existingTopics.contains(name)
                && ViewDefinition.find(kafka, name) != null;
    }

    private void attempt(String kind, String name, String detail, Step step) throws Exception {
        try {
            var ifMissing = isDryRun ? Result.PLANNED : Result.CREATED;
            report.accept(new ReportLine(step.run() ? ifMissing : Result.EXISTS, kind, name, detail));
        } catch (ApiException | ClientException | CommandException e) {
            // after a timeout, each further step would wait as long
            if (e instanceof ClientException refused && refused.is(Errors.REQUEST_TIMED_OUT)) throw e;
            failed.add(name);
            report.accept(new ReportLine(Result.FAILED, kind, name, String.valueOf(e.getMessage())));
        }
    }

    private boolean create(PlannedTopic topic) throws Exception {
        var source = topic.source();
        if (source != null) requireImported(source);
        if (existingTopics.contains(topic.name())) {
            requireSettings(topic.name(), topic.config());
            return false;
        }
        if (isDryRun) return true;
        new CreateTopics(List.of(new TopicSpec(topic.name(), source == null ? partitions : null, null, topic.config())))
                .run(kafka);
        return true;
    }

    private void requireSettings(String topic, Map<String, String> wanted) throws Exception {
        var config = Setting.values(Setting.require(kafka, new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        for (var setting : new TreeMap<>(wanted).entrySet()) {
            if (!setting.getValue().equals(config.get(setting.getKey())))
                throw refusal("%s exists without %s=%s; change or delete it, or use --prefix"
                        .formatted(topic, setting.getKey(), setting.getValue()));
        }
    }

    private boolean create(PlannedQueue queue) throws Exception {
        var name = queue.name();
        for (var topic : queue.reads()) requireImported(topic);
        if (existingGroups.getOrDefault(name, GroupType.SHARE) != GroupType.SHARE)
            throw refusal("a consumer group has this name");
        boolean hasOwnTopic = queue.views().isEmpty();
        if (existingGroups.containsKey(name)) {
            requireSame(queue, new QueueQueries(kafka).describe(name));
        } else if (hasOwnTopic && existingTopics.contains(name)) {
            requireSettings(name, Map.of(TopicSettings.RETENTION_CONSUMERS.name(), name));
        }
        if (isDryRun) return !existingGroups.containsKey(name);
        for (var view : queue.views()) awaitKnown(view.name());
        var wanted =
                new NewQueue(name, hasOwnTopic ? null : name, hasOwnTopic ? partitions : null, null, queue.settings());
        boolean isNew = QueueCreation.create(kafka, wanted).isNew();
        for (var view : queue.reads().subList(1, queue.reads().size())) QueueCreation.addTopic(kafka, name, view);
        return isNew;
    }

    private static void requireSame(PlannedQueue queue, QueueDescription present) throws CommandException {
        var wanted = queue.settings();
        var settings = present.settings();
        boolean isSame = queue.reads().containsAll(present.topics())
                && Objects.equals(wanted.retries(), settings.retries())
                && Objects.equals(wanted.priority(), settings.priority())
                && (wanted.ttlMs() == null || wanted.ttlMs().equals(settings.ttlMs()));
        if (!isSame)
            throw refusal("exists with other topics or settings, and stays so; the file means: " + describe(queue));
    }

    /// The node that creates the queue may not have heard of the view yet. At the limit, the creation says so.
    private void awaitKnown(String view) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (TopicMetadata.find(kafka, view, false).errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) return;
            Thread.sleep(RETRY_DELAY);
        }
    }

    private void requireImported(String topic) throws CommandException {
        if (failed.contains(topic)) throw refusal("it reads %s, which is not imported".formatted(topic));
    }

    private static String describe(PlannedQueue queue) {
        var settings = queue.settings();
        long ttlMs = Objects.requireNonNullElse(settings.ttlMs(), QueueTranslation.NO_TTL);
        return "reads %s, retries %d%s%s, dead letters in dlq.%s"
                .formatted(
                        queue.views().isEmpty() ? "its own topic" : String.join(" and ", queue.reads()),
                        settings.retries(),
                        Objects.requireNonNullElse(settings.priority(), false) ? ", priorities" : "",
                        ttlMs == QueueTranslation.NO_TTL ? "" : ", time to live %d ms".formatted(ttlMs),
                        queue.name());
    }

    private static CommandException refusal(String message) {
        return CommandException.failed(message, null);
    }
}
