package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.config.Setting;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.group.ShareGroupRequests.Progress;
import io.millrace.client.group.StartPositions;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.operation.ActivityOperation;
import io.millrace.client.queue.QueuePartition;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.queue.QueueStall;
import io.millrace.client.read.CommittedRecords;
import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.client.txn.Transaction;
import io.millrace.client.txn.TransactionList;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.model.ConsumerLag;
import io.millrace.model.DeletedUnread;
import io.millrace.model.EmptyRange;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.Conditions;
import io.millrace.model.activity.GroupEvent;
import io.millrace.model.activity.ReaderReport;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Collects what the cluster knows about one group or topic, and returns the [Diagnosis]. It sends only requests
/// that its user could send too, so it learns nothing that the user may not know.
public final class Inquiry {

    /// What has waited for a shorter time is no problem: consumers commit every five seconds by default.
    static final long PATIENCE_MS = 10_000;

    /// After this time, the remaining topics of a group are left out.
    private static final Duration MAX_TIME = Duration.ofSeconds(20);

    /// A lag up to this may be markers, so the records are read: coordinators scan only from committed offsets.
    private static final int MAX_MARKER_LAG = 2;

    /// These are concluded from a backlog that does not shrink, which says nothing about a paused queue.
    private static final Set<Cause.Kind> EFFECTS_OF_PAUSE = Set.of(
            Cause.Kind.NOT_POLLING,
            Cause.Kind.STALLED,
            Cause.Kind.HOT_KEY,
            Cause.Kind.HOT_PARTITION,
            Cause.Kind.NOT_COMMITTING,
            Cause.Kind.SLOW);

    private static final String UNKNOWN_STATUS = "cannot be examined on this node";

    private final RequestSender kafka;
    private final NodeCauses nodeCauses;
    private final NodeSurvey nodes;
    private final long nowMs = System.currentTimeMillis();
    private final long deadlineNs = System.nanoTime() + MAX_TIME.toNanos();
    private final List<Cause> causes = new ArrayList<>();
    private final List<QueuePartition> queuePartitions = new ArrayList<>();
    private final Set<String> gaps = new LinkedHashSet<>();

    /// They hide no other causes.
    private final List<Cause> losses = new ArrayList<>();

    /// They hold up nothing, so they neither change the status nor hide other causes.
    private final List<Cause> disorder = new ArrayList<>();

    /// By node id. The cluster works around these nodes, so they neither change the status nor hide other causes.
    private final Map<Integer, Cause> demotions = new TreeMap<>();

    private @Nullable List<Transaction> transactions;

    private Inquiry(RequestSender kafka) throws IOException, InterruptedException {
        this.kafka = kafka;
        this.nodes = new NodeSurvey(kafka);
        this.nodeCauses = new NodeCauses(NodeStatus.registered(kafka));
    }

    /// Why a group is behind.
    ///
    /// @throws ClientException if there is no such group, or the user may not describe it
    public static Diagnosis ofGroup(RequestSender kafka, String group) throws IOException, InterruptedException {
        var inquiry = new Inquiry(kafka);
        var status = inquiry.examineGroup(group);
        // they do not make the group fall behind
        for (var header : QueuePartition.ignoredHeaders(inquiry.queuePartitions))
            inquiry.causes.add(new Cause(
                    Cause.Kind.IGNORED_HEADER,
                    "Records have %s.".formatted(header.cause()),
                    header.advice() + " This shows the queue:",
                    "millrace queue describe " + shellWord(group)));
        return inquiry.diagnosis("group", group, inquiry.losses.isEmpty() ? status : status + ", but has lost records");
    }

    /// Why a topic is not writable.
    ///
    /// @throws ClientException if there is no such topic, or the user may not describe it
    public static Diagnosis ofTopic(RequestSender kafka, String topic) throws IOException, InterruptedException {
        var inquiry = new Inquiry(kafka);
        return inquiry.diagnosis("topic", topic, inquiry.examineTopic(topic));
    }

    private Diagnosis diagnosis(String type, String name, String status) {
        gaps.addAll(nodes.gaps());
        nodeCauses.ofCutOff().ifPresent(causes::add);
        causes.addAll(demotions.values());
        causes.addAll(losses);
        causes.addAll(disorder);
        return new Diagnosis(type, name, "The %s %s %s.".formatted(type, name, status), causes, List.copyOf(gaps));
    }

    /// Returns the end of the sentence about its status.
    private String examineTopic(String name) throws IOException, InterruptedException {
        if (nodeCauses.ofCutOff().isPresent()) return UNKNOWN_STATUS;
        var topic = TopicMetadata.find(kafka, name, false);
        if (topic.errorCode() != Errors.NONE.code())
            throw ClientException.refused(Errors.forCode(topic.errorCode()), Optional.empty(), Subject.topic(name));
        demotions.putAll(nodeCauses.ofDemotions(topic));
        var query = ClientQuery.of("", name);
        var probe = new TopicProbe(kafka, nodes, topic);
        var ends = probe.offsets(OffsetLookup.LATEST);
        PartitionCauses.ofMissingLeaders(topic, ends.keySet()).ifPresent(causes::add);
        causes.addAll(PartitionCauses.ofObstacles(
                topic,
                conditions(query).flatMap(each -> each.obstacles().stream()).toList()));
        boolean isBlocked = !causes.isEmpty();
        var clients = clients(query);
        var ofWriters = ClientCauses.ofWriters(name, clients);
        if (ClientCauses.areTimestampsRefused(name, clients)) causes.addAll(nodeCauses.ofClocks(topic));
        // a refusal would only repeat the obstacle
        ofWriters.stream()
                .filter(cause -> !isBlocked || cause.kind() != Cause.Kind.REFUSED)
                .forEach(causes::add);
        findTransactions(probe, ends, probe.stableEnds());
        findDisorder(topic, ends.keySet()).ofOpenSplits().ifPresent(causes::add);
        if (isBlocked) return "is not writable, in some or all partitions";
        PartitionCauses.ofLaggingReplicas(topic, demotions.keySet()).ifPresent(causes::add);
        if (!ofWriters.isEmpty()) return "is writable, but some clients are refused or slowed down";
        return nodes.gaps().isEmpty() ? "is writable" : "is writable, as far as the nodes tell";
    }

    /// Returns the end of the sentence about its status.
    private String examineGroup(String group) throws IOException, InterruptedException {
        if (nodeCauses.ofCutOff().isPresent()) return UNKNOWN_STATUS;
        var query = new ClientQuery("", List.of(), group);
        var clients = clients(query);
        causes.addAll(ClientCauses.ofReaders(group, clients));
        var unknownTopics = unknownTopics(query);
        GroupDescription description;
        try {
            description = GroupDescription.of(kafka, group);
        } catch (ClientException e) {
            if (e.is(Errors.GROUP_ID_NOT_FOUND)) findMissingTopics(unknownTopics);
            if (e.is(Errors.GROUP_ID_NOT_FOUND) && !causes.isEmpty())
                return "does not exist, because no client could join it";
            if (!e.failure().isTemporary()) throw e;
            causes.add(new Cause(
                    Cause.Kind.NO_LEADER,
                    "The group has no coordinator: its partition of __consumer_offsets is not available.",
                    "Start the nodes that are down, which this names:",
                    "millrace node list"));
            return "cannot be joined or described";
        }
        var backlogs = backlogs(group, description, clients);
        var settings = description.isShared()
                ? Setting.of(kafka, ConfigResource.Type.GROUP, group).orElse(List.of())
                : List.<Setting>of();
        if (Setting.valueIn(settings, GroupSettings.SHARE_ORDER).equals("none")) disorder.clear();
        var events = conditions(query)
                .flatMap(each -> each.events().stream())
                .sorted(Comparator.comparingLong(GroupEvent::ageMs).reversed())
                .toList();
        var members = new MemberCauses(group, description, backlogs, clients, events);
        causes.addAll(members.find(nodes.gaps().isEmpty()));
        if (description.members().isEmpty()) {
            var topics = backlogs.stream()
                    .filter(backlog -> backlog.lag() > 0)
                    .map(Backlog::topic)
                    .distinct()
                    .limit(ClientQuery.MAX_TOPICS)
                    .toList();
            causes.addAll(ClientCauses.ofOutsiders(topics, clients(new ClientQuery("", topics, group))));
        }
        causes.addAll(SplitWaitCauses.current(kafka, group, description));
        if (causes.isEmpty()) causes.addAll(members.findSlowness());
        long lag = backlogs.stream().mapToLong(Backlog::lag).sum();
        causes.addAll(SplitWaitCauses.recent(kafka, group, description, lag > 0));
        unknownTopics.addAll(description.subscribedTopics());
        for (var member : description.members())
            unknownTopics.removeAll(member.partitions().keySet());
        findMissingTopics(unknownTopics);
        if (Setting.valueIn(settings, GroupSettings.SHARE_PAUSED).equals("true")) return explainPause(group, lag);
        if (description.isShared() && settings.isEmpty() && lag > 0)
            gaps.add("You may not see the settings of the queue, and so not whether it is paused.");
        if (lag == 0) return causes.isEmpty() && !backlogs.isEmpty() ? "is not behind" : "has no known lag";
        return (causes.isEmpty() ? "keeps up, with %s to read" : "is %s behind")
                .formatted(Phrases.count(lag, "record"));
    }

    /// Returns the end of the sentence about its status.
    private String explainPause(String queue, long lag) {
        causes.removeIf(cause -> EFFECTS_OF_PAUSE.contains(cause.kind()));
        causes.add(new Cause(
                Cause.Kind.PAUSED,
                "The queue is paused, so its workers get no jobs.",
                "When they can work again, resume it:",
                "millrace queue resume " + shellWord(queue)));
        return "is paused, with %s to read".formatted(Phrases.count(lag, "record"));
    }

    /// The topics for which the clients of a group have asked in vain. librdkafka leaves them out of its
    /// subscription, and does not join if no topic remains.
    private Set<String> unknownTopics(ClientQuery ofGroup) throws IOException, InterruptedException {
        var seekers = nodes.askAll(ActivityOperation.READERS, ofGroup).stream()
                .flatMap(List::stream)
                .filter(ReaderReport::seeksGroup)
                .map(ReaderReport::identity)
                .collect(Collectors.toSet());
        var topics = new TreeSet<String>();
        for (var client :
                ClientList.of(nodes, ClientQuery.of("", "")).connected().clients())
            if (seekers.contains(client.identity())) topics.addAll(ClientCauses.unknownTopics(ofGroup.group(), client));
        return topics;
    }

    private void findMissingTopics(Set<String> unassigned) throws IOException, InterruptedException {
        for (var topic : unassigned) {
            if (isLate()) {
                gaps.add("There was no time to check that all topics of the group exist.");
                return;
            }
            if (TopicMetadata.find(kafka, topic, false).errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                causes.add(new Cause(
                        Cause.Kind.MISSING_TOPIC,
                        "The group subscribes to the topic %s, which does not exist.".formatted(topic),
                        "Correct the name in the application. If the name is right, create the topic:",
                        "millrace topic create " + shellWord(topic)));
        }
    }

    private List<Backlog> backlogs(String group, GroupDescription description, List<ClientReport> clients)
            throws IOException, InterruptedException {
        var progress = new TreeMap<String, Map<Integer, Progress>>();
        var coordinator = new CoordinatorRequests(group);
        if (description.type().equals("share")) {
            progress.putAll(new ShareGroupRequests(kafka, coordinator).progress());
            queuePartitions.addAll(new QueueQueries(kafka).partitions(group));
            for (var stall : QueueStall.of(queuePartitions))
                causes.add(new Cause(
                        Cause.Kind.STALLED,
                        "The group is held up in %s of %s, because %s."
                                .formatted(
                                        Phrases.numbered("partition", stall.partitions().stream()),
                                        stall.topic(),
                                        stall.reason().cause()),
                        stall.reason().advice() + " This shows the queue:",
                        "millrace queue describe " + shellWord(group)));
        } else {
            coordinator
                    .scanned(kafka)
                    .forEach((topic, offsets) ->
                            offsets.forEach((partition, offset) -> progress.computeIfAbsent(topic, _ -> new TreeMap<>())
                                    .put(partition, new Progress(offset, Optional.empty()))));
        }
        for (var topic : MemberCauses.topicsRead(group, description, clients)) progress.putIfAbsent(topic, Map.of());

        var backlogs = new ArrayList<Backlog>();
        for (var each : progress.entrySet()) {
            if (isLate()) {
                gaps.add("There was no time to look at the topics from %s on.".formatted(each.getKey()));
                break;
            }
            var topic = TopicMetadata.find(kafka, each.getKey(), false);
            if (topic.errorCode() == Errors.NONE.code())
                backlogs.addAll(backlogs(new TopicProbe(kafka, nodes, topic), each.getValue(), description));
            else gaps.add("The group has topics that you may not describe, or that are deleted.");
        }
        return backlogs;
    }

    /// Also finds the causes in the topic. Without a committed offset, the lag counts from where the member
    /// has begun, or from the first record.
    private List<Backlog> backlogs(TopicProbe probe, Map<Integer, Progress> progress, GroupDescription description)
            throws IOException, InterruptedException {
        var ends = probe.offsets(OffsetLookup.LATEST);
        var stableEnds = probe.stableEnds();
        var starts = probe.offsets(OffsetLookup.EARLIEST);
        var fresh = probe.offsets(nowMs - MemberCauses.patienceMs(description));
        var lastHour = probe.offsets(nowMs - Duration.ofHours(1).toMillis());
        var topic = probe.topic().name();
        var uncommitted = OffsetBounds.inTopic(topic, ends).keySet();
        uncommitted.removeIf(each -> description.isShared() || progress.containsKey(each.partition()));
        var begun = StartPositions.find(nodes, description.members(), uncommitted);
        var backlogs = new ArrayList<Backlog>();
        for (var each : ends.entrySet()) {
            int partition = each.getKey();
            long end = each.getValue();
            var known = Optional.ofNullable(progress.get(partition));
            long start = starts.getOrDefault(partition, 0L);
            long first = begun.getOrDefault(new TopicPartition(topic, partition), 0L);
            if (first > start)
                gaps.add(
                        "The group has begun %s after its first record, as with auto.offset.reset=latest. Older records are no lag."
                                .formatted(topic));
            long position =
                    Math.max(start, known.map(found -> found.offset().offset()).orElse(first));
            var empty = known.map(found -> found.offset().empty()).orElse(EmptyRange.NONE);
            position = empty.skip(position);
            long unread = known.flatMap(Progress::lag).orElse(empty.countOthers(position, end));
            long lag = ConsumerLag.ofUnfinished(unread, start, end);
            if (lag > 0 && lag <= MAX_MARKER_LAG && hasOnlyMarkers(probe, partition, position, end)) lag = 0;
            // a group that is beyond an open transaction reads uncommitted records
            if (position > stableEnds.getOrDefault(partition, end)) stableEnds.remove(partition);
            long overdueEnd = Math.min(fresh.getOrDefault(partition, end), stableEnds.getOrDefault(partition, end));
            long overdue = Math.clamp(overdueEnd - empty.firstUnread(position), 0, lag);
            long recent = Math.max(0, end - lastHour.getOrDefault(partition, end));
            backlogs.add(new Backlog(probe.topic().name(), partition, position, lag, overdue, recent));
        }
        PartitionCauses.ofMissingLeaders(probe.topic(), ends.keySet()).ifPresent(causes::add);
        findTransactions(probe, ends, stableEnds);
        findHotPartition(probe, backlogs);
        findLosses(probe, progress, starts, ends);
        findDisorder(probe.topic(), ends.keySet());
        demotions.putAll(nodeCauses.ofDemotions(probe.topic()));
        return backlogs;
    }

    /// The keys of a view are written to its source.
    ///
    /// @param available the partitions whose leaders respond
    private KeyCauses findDisorder(MetadataResponseTopic topic, Set<Integer> available)
            throws IOException, InterruptedException {
        var view = PrivateTag.SPLITS.isIn(topic) ? ViewDefinition.find(kafka, topic.name()) : null;
        var source = view == null ? topic : TopicMetadata.find(kafka, view.source(), false);
        var written = source.errorCode() == Errors.NONE.code() ? source : topic;
        var keys = new KeyCauses(written.name(), KeyWriters.of(kafka, written, available::contains), nowMs);
        disorder.addAll(keys.ofDisorder());
        return keys;
    }

    /// A loss to retention is a cause until a day after it was noticed, and while the group has not gone past it.
    /// Other losses are only noted.
    private void findLosses(
            TopicProbe probe, Map<Integer, Progress> progress, Map<Integer, Long> starts, Map<Integer, Long> ends)
            throws IOException, InterruptedException {
        var topic = probe.topic().name();
        long records = 0;
        boolean isByRetention = false;
        boolean isRecent = false;
        for (var each : progress.entrySet()) {
            var stored = Objects.requireNonNullElse(each.getValue().offset().deleted(), DeletedUnread.NONE);
            long start = starts.getOrDefault(each.getKey(), 0L);
            long ahead = each.getValue().deletedAhead(start, ends.getOrDefault(each.getKey(), start));
            records += stored.passed() + ahead;
            long position = each.getValue().offset().firstUnread();
            // the group may not have noticed the last deletion yet
            var deleted = ahead > 0 && starts.containsKey(each.getKey()) && stored.isOutdatedBy(start, position)
                    ? stored.withLogStart(start, position, probe.deletedOnRequest(each.getKey()), nowMs)
                    : stored;
            isByRetention |= deleted.hasLossToRetention();
            isRecent |= deleted.isRecent(nowMs) || (ahead > 0 && deleted.hasLossToRetention());
        }
        if (records == 0) return;
        var summary = "The group has lost %s of %s, deleted unread.".formatted(Phrases.count(records, "record"), topic);
        if (!isByRetention) gaps.add(summary + " A purge, delete-records or a reset of the offsets came last.");
        else if (!isRecent) gaps.add(summary + " That was more than a day ago.");
        else if (keepsAllRecords(topic)) gaps.add(summary + " No retention deletes further records.");
        else
            losses.add(new Cause(
                    Cause.Kind.DELETED_UNREAD,
                    summary,
                    "With backups, topic restore brings records back. A reset of the offsets accepts the loss. This shows the retention:",
                    "millrace topic describe " + shellWord(topic)));
    }

    /// Such a topic, like that of a queue, loses records only by a purge, even if its leader has forgotten that.
    private boolean keepsAllRecords(String topic) throws IOException, InterruptedException {
        var limits = List.of(TopicSettings.RETENTION.name(), TopicSettings.RETENTION_BYTES.name());
        var values =
                Setting.values(Setting.ofTopics(kafka, List.of(topic), limits).getOrDefault(topic, List.of()));
        return limits.stream().allMatch(limit -> "-1".equals(values.get(limit)));
    }

    private boolean hasOnlyMarkers(TopicProbe probe, int partition, long position, long end)
            throws IOException, InterruptedException {
        return !isLate()
                && probe.sample(partition, position)
                        .filter(read -> read.messages().isEmpty() && read.nextOffset() >= end)
                        .isPresent();
    }

    private void findHotPartition(TopicProbe probe, List<Backlog> backlogs) throws IOException, InterruptedException {
        var hot = Backlog.hottest(backlogs).orElse(null);
        if (hot == null) return;
        var sample = probe.sample(hot.partition(), hot.position()).map(CommittedRecords::messages);
        if (sample.isEmpty())
            gaps.add("The keys in %s could not be read; that takes permission to read the topic."
                    .formatted(hot.topic()));
        causes.add(PartitionCauses.ofHotPartition(hot, backlogs, sample.orElse(List.of())));
    }

    private void findTransactions(TopicProbe probe, Map<Integer, Long> ends, Map<Integer, Long> stableEnds)
            throws IOException, InterruptedException {
        var held = stableEnds.entrySet().stream()
                .filter(stable -> stable.getValue() < ends.getOrDefault(stable.getKey(), 0L))
                .map(Map.Entry::getKey)
                .toList();
        if (held.isEmpty()) return;
        var fresh = probe.offsets(nowMs - PATIENCE_MS);
        var holders = probe.holders(held);
        var open = transactions();
        // a transaction that has ended meanwhile is in no list
        var later = probe.stableEnds();
        IntPredicate isOld = partition -> Objects.equals(later.get(partition), stableEnds.get(partition))
                && fresh.getOrDefault(partition, Long.MAX_VALUE) > stableEnds.getOrDefault(partition, 0L);
        causes.addAll(TransactionCauses.find(probe.topic().name(), held, holders, isOld, open, nowMs));
    }

    private List<Transaction> transactions() throws IOException, InterruptedException {
        if (transactions != null) return transactions;
        var all = new ArrayList<Transaction>();
        for (int node : nodes.nodes()) {
            try {
                nodes.ask(node, _ -> TransactionList.overviewOfNode(kafka, node))
                        .ifPresent(list -> all.addAll(list.transactions()));
            } catch (ClientException e) {
                gaps.add("Node %d does not list %s".formatted(node, e.getMessage()));
            }
        }
        all.sort(Comparator.comparingLong(Transaction::startMs));
        transactions = all;
        return all;
    }

    private List<ClientReport> clients(ClientQuery query) throws IOException, InterruptedException {
        var list = ClientList.of(nodes, query);
        gaps.addAll(list.gaps());
        return list.clients();
    }

    private Stream<Conditions> conditions(ClientQuery query) throws IOException, InterruptedException {
        return nodes.askAll(ActivityOperation.CONDITIONS, query).stream();
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNs > 0;
    }
}
