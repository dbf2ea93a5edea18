package io.millrace.cli.apply;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.queue.QueueDeletion;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.config.TopicSettings;
import io.millrace.model.access.Operation;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The lists `topics`, `views` and `queues`, which refer to each other.
final class TopicSection implements Section {

    private final AppliedFiles files;
    private final List<TopicEntry> topics = new ArrayList<>();
    private final Map<String, ViewEntry> views = new LinkedHashMap<>();
    private final Map<String, QueueEntry> queues = new LinkedHashMap<>();

    /// All topics and views that the file defines, with the topics of its queues.
    private final Set<String> defined = new HashSet<>();

    /// Null if the file has none of the lists.
    private @Nullable ExistingTopics state;

    TopicSection(AppliedFiles files) throws CommandException {
        this.files = files;
        var names = new HashMap<String, Entry>();
        for (var entry : files.entries("topics")) {
            entry.removeDefaults();
            entry.allow(TopicEntry.FIELDS);
            topics.add(TopicEntry.of(entry));
            define(entry, names);
        }
        for (var entry : files.entries("views")) {
            var view = ViewEntry.of(entry);
            views.put(view.name(), view);
            define(entry, names);
        }
        for (var entry : files.entries("queues")) {
            var queue = QueueEntry.of(entry);
            if (queues.put(queue.queue().name(), queue) != null)
                throw entry.invalid(
                        "queue %s is listed twice".formatted(queue.queue().name()));
            if (queue.hasOwnTopic()) define(entry, names);
        }
    }

    /// The cluster refuses names that differ only in `.` and `_`.
    private void define(Entry entry, Map<String, Entry> names) throws CommandException {
        var name = entry.required("name");
        var other = names.put(name.replace('.', '_'), entry);
        if (other != null)
            throw entry.invalid(
                    "the name %s is taken by %s (%s)".formatted(name, other.required("name"), other.place()));
        defined.add(name);
    }

    @Override
    public void plan(Changes changes) throws Exception {
        if (!files.has("topics") && !files.has("views") && !files.has("queues")) return;
        var kafka = changes.kafka();
        var existing = new ExistingTopics(kafka);
        state = existing;
        declare(changes.claims(), existing);
        warnOfLaterChoices(changes, existing);
        for (var topic : topics)
            changes.add(
                    topic.entry(),
                    () -> (topic.namesConsumers() ? topic.keptFor(queuesOf(topic.name(), existing)) : topic)
                            .plan(kafka, existing));
        for (var queue : queues.values())
            if (queue.hasOwnTopic())
                changes.add(
                        queue.topic().entry(),
                        () -> queue.plan(
                                kafka,
                                existing,
                                changes.plan(),
                                queuesOf(queue.queue().name(), existing)));
        for (var view : views.values()) {
            var source = view.view().source();
            changes.add(
                    view.entry(), () -> view.plan(existing, defined.contains(source) && !views.containsKey(source)));
        }
        var newViews = views.values().stream()
                .filter(view -> !existing.has(view.name()))
                .map(view -> view.view().named(view.name()))
                .toList();
        var earlier = changes.plan().then(Plan.of(new CreateTopics(newViews)));
        for (var queue : queues.values())
            if (!queue.hasOwnTopic())
                changes.add(queue.topic().entry(), () -> queue.plan(kafka, existing, earlier, List.of()));
    }

    /// A field with its exported default changes nothing, which would surprise a user who has edited it back.
    private void warnOfLaterChoices(Changes changes, ExistingTopics existing) throws IOException, InterruptedException {
        for (var topic : topics)
            if (!topic.entry().unchosen().isEmpty()) warnOfLaterChoices(changes, topic, topic.chosenFields(existing));
        for (var queue : queues.values())
            if (!queue.topic().entry().unchosen().isEmpty())
                warnOfLaterChoices(changes, queue.topic(), queue.chosenFields(existing));
    }

    private static void warnOfLaterChoices(Changes changes, TopicEntry topic, Map<String, @Nullable Object> chosen) {
        topic.entry().unchosen().forEach((field, value) -> {
            var present = chosen.get(field);
            if (present != null && !present.toString().equals(value))
                changes.warn("%s of %s stays %s; to set it to %s, remove it from the entry's defaults"
                        .formatted(field, topic.name(), present, value));
        });
    }

    private void declare(Claims claims, ExistingTopics existing) throws Exception {
        for (var topic : withTopicsOfQueues())
            claims.declare(
                    topic.entry(),
                    OwnedObject.topic(topic.name()),
                    existing.has(topic.name()),
                    topic.config().keySet());
        for (var view : views.values())
            claims.declare(view.entry(), OwnedObject.topic(view.name()), existing.has(view.name()), Set.of());
        for (var queue : queues.values()) {
            var name = queue.queue().name();
            claims.declare(
                    queue.topic().entry(),
                    OwnedObject.queue(name),
                    existing.shareGroups().containsKey(name),
                    Set.of());
        }
    }

    private List<TopicEntry> withTopicsOfQueues() {
        return Stream.concat(
                        topics.stream(),
                        queues.values().stream().filter(QueueEntry::hasOwnTopic).map(QueueEntry::topic))
                .toList();
    }

    /// The queues of the file and of the cluster that read a topic or its views. They would lose jobs if the file
    /// replaced `retention.consumers` without them.
    private List<String> queuesOf(String topic, ExistingTopics existing) throws IOException, InterruptedException {
        var readers = new TreeMap<>(existing.shareGroups());
        queues.forEach((name, queue) -> readers.put(
                name,
                Stream.concat(
                                readers.getOrDefault(name, List.of()).stream(),
                                Stream.of(queue.queue().topicName()))
                        .toList()));
        readers.values()
                .removeIf(read ->
                        read.stream().noneMatch(each -> sourceOf(each, existing).equals(topic)));
        return Stream.concat(readers.keySet().stream(), existing.hiddenConsumers(topic).stream())
                .toList();
    }

    private String sourceOf(String topic, ExistingTopics existing) {
        var view = views.get(topic);
        return view == null ? existing.sourceOf(topic) : view.view().source();
    }

    @Override
    public void prune(Changes changes) throws Exception {
        var existing = state;
        if (existing == null) return;
        var deleted = new TreeSet<String>();
        var keptGroups = new TreeMap<>(existing.shareGroups());
        for (var name : undeclaredQueues(changes, existing)) {
            if (existing.queue(name).isEmpty() && !existing.isLeftOver(name)) continue;
            var deletion = QueueDeletion.prepare(changes.kafka(), name);
            if (takesTopicOfAnother(changes, name, deletion)
                    || !changes.prune(List.of(OwnedObject.queue(name)), deletion.plan())) continue;
            deleted.addAll(deletion.deletedTopics());
            keptGroups.remove(name);
        }
        var ofQueues = Set.copyOf(deleted);
        for (var name : undeclaredTopics(changes, existing))
            if (!(keptGroups.containsKey(name) && existing.isOfQueue(name))) deleted.add(name);
        requireUnused(deleted, keptGroups, existing);
        var others = deleted.stream()
                .filter(name -> !ofQueues.contains(existing.sourceOf(name)))
                .toList();
        if (!existing.seesCluster()) for (var topic : others) requireNoHiddenQueue(changes.kafka(), topic, existing);
        changes.prune(others.stream().map(OwnedObject::topic).toList(), Plan.of(existing.deletionOf(others)));
        pruneSettings(changes, existing);
    }

    private Set<String> undeclaredQueues(Changes changes, ExistingTopics existing) throws Exception {
        var names = new TreeSet<>(existing.shareGroups().keySet());
        names.removeIf(
                name -> queues.containsKey(name) || !changes.claims().mayPrune("queues", OwnedObject.queue(name)));
        changes.retainPermitted(names, "queue", name -> Permission.onGroup(Operation.DELETE, name));
        return names;
    }

    /// A dead-letter topic without an owner goes with its queue.
    private static boolean takesTopicOfAnother(Changes changes, String queue, QueueDeletion deletion) {
        for (var topic : deletion.deletedTopics()) {
            var owner = changes.claims().ownerOf(OwnedObject.topic(topic));
            if (owner.equals(changes.claims().ownerOf(OwnedObject.queue(queue)))
                    || (owner.isEmpty() && !topic.equals(queue))) continue;
            changes.warn("queue %s stays: its topic %s does not have the same owner".formatted(queue, topic));
            return true;
        }
        return false;
    }

    private Set<String> undeclaredTopics(Changes changes, ExistingTopics existing) throws Exception {
        var claims = changes.claims();
        var names = new TreeSet<String>();
        for (var name : existing.names()) {
            var topic = OwnedObject.topic(name);
            if (!defined.contains(name)
                    && claims.mayPrune(existing.sourceOf(name).equals(name) ? "topics" : "views", topic)
                    && existing.whyUnmanaged(name, !claims.ownerOf(topic).isEmpty())
                            .isEmpty()) names.add(name);
        }
        changes.retainPermitted(names, "topic", DeleteTopics::permission);
        var compacted = new ArrayList<String>();
        for (var name : names) if (existing.view(name).isEmpty() && existing.isCompacted(name)) compacted.add(name);
        for (var name : ConnectTopics.among(changes.kafka(), compacted)) {
            names.remove(name);
            changes.warn("topic %s stays: Kafka Connect may need it; if not, type: millrace topic delete %s"
                    .formatted(name, shellWord(name)));
        }
        return names;
    }

    private void pruneSettings(Changes changes, ExistingTopics existing) throws Exception {
        for (var topic : withTopicsOfQueues()) {
            var name = topic.name();
            if (!existing.has(name)) continue;
            boolean isOfQueue = queues.containsKey(name) || existing.isOfQueue(name);
            var object = OwnedObject.topic(name);
            var config = isOfQueue ? QueueEntry.furtherConfig(existing, name) : existing.config(name);
            // the cluster keeps this value after a reset
            config.remove(TopicSettings.DELIVERY_DELAY.name(), TopicSettings.DELIVERY_DELAY.defaultText());
            config.keySet().removeIf(setting -> !changes.claims().mayReset(object, setting));
            changes.prune(List.of(object), topic.prune(config));
        }
    }

    private void requireNoHiddenQueue(RequestSender kafka, String topic, ExistingTopics existing) throws Exception {
        var known = existing.shareGroups().entrySet().stream()
                .filter(group -> group.getValue().stream()
                        .anyMatch(read ->
                                read.equals(topic) || existing.sourceOf(read).equals(topic)))
                .map(Map.Entry::getKey)
                .findFirst();
        if (new QueueQueries(kafka).mayHaveOtherQueues(topic, known.orElse("")))
            throw CommandException.failed(
                    "--prune would delete %s, which a queue of another user may need".formatted(topic),
                    "delete your own queues on it first, or ask an administrator");
    }

    /// Nothing that stays may lose its records.
    private void requireUnused(Set<String> deleted, Map<String, List<String>> keptGroups, ExistingTopics existing)
            throws CommandException {
        var users = new HashMap<String, String>();
        for (var name : existing.names())
            if (!deleted.contains(name)) users.put(existing.sourceOf(name), "view " + name);
        views.forEach((name, view) -> users.put(view.view().source(), "view " + name));
        keptGroups.forEach((name, read) -> read.forEach(topic -> users.put(topic, "queue " + name)));
        queues.forEach((name, queue) -> users.put(queue.queue().topicName(), "queue " + name));
        for (var name : defined) users.put(name, "the file");
        for (var topic : deleted)
            if (users.containsKey(topic))
                throw CommandException.failed(
                        "--prune would delete %s, which %s needs".formatted(topic, users.get(topic)),
                        "list both in the file, or neither; a queue that only its workers have made needs: millrace queue delete NAME");
    }
}
