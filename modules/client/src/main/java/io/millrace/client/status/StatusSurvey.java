package io.millrace.client.status;

import io.millrace.client.ClientException;
import io.millrace.client.LimitedSender;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.UnansweredException;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.PartitionHealth;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.config.ClusterFeatures.ClusterLevels;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.operation.MemoryOperation;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.security.AccessControl;
import io.millrace.client.storage.StorageRequests;
import io.millrace.client.storage.StorageStatus;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.activity.ClientQuery;
import io.millrace.wire.operation.Done;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/// Collects a [ClusterStatus]. It is needed most when the cluster is broken, so only the nodes and topics must be
/// known: every other part that fails is unknown, and all these parts share one time limit.
public final class StatusSurvey {

    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(15);

    /// As with groups, an unknown length comes after the lengths above zero.
    private static final Comparator<QueueDescription> LONGEST_FIRST = Comparator.comparingDouble(
                    (QueueDescription queue) -> Optional.ofNullable(QueueCounts.unfinished(queue.partitions()))
                            .map(Long::doubleValue)
                            .orElse(0.5))
            .reversed();

    private final RequestSender kafka;
    private final Set<String> gaps = new LinkedHashSet<>();
    private @Nullable NodeSurvey survey;

    private StatusSurvey(RequestSender kafka) {
        this.kafka = new LimitedSender(kafka, kafka.isTimeoutChosen() ? kafka.timeout() : DEFAULT_LIMIT);
    }

    /// Asks the cluster.
    public static ClusterStatus run(RequestSender kafka) throws IOException, InterruptedException {
        var state = ClusterState.of(kafka);
        var level = ClusterFeatures.describe(kafka)
                .clusterLevels()
                .filter(ClusterLevels::canRise)
                .filter(levels -> levels.current() < ClusterLevel.NEWEST.number())
                .map(levels -> ClusterLevel.of(levels.current()))
                .orElse(ClusterLevel.NEWEST);
        var problems = ClusterProblem.find(state, level).stream()
                .sorted(Comparator.comparing(ClusterProblem::kind))
                .toList();
        return new StatusSurvey(kafka).complete(state, problems);
    }

    private ClusterStatus complete(ClusterState state, List<ClusterProblem> ofNodes) throws InterruptedException {
        if (state.quorum().isEmpty())
            gaps.add("Without permission to describe the cluster, you see only your own part of it.");
        boolean hasController =
                state.quorum().flatMap(ClusterState.Quorum::leader).isPresent();
        var tolerance = hasController ? ClusterState.describeTolerance(kafka).orElse(null) : null;
        if (hasController && tolerance == null)
            gaps.add("What the cluster would survive is unknown: the node is too old to tell, or has not responded.");
        var problems = new ArrayList<>(ofNodes);
        var open = find("Whether the cluster is open is", () -> AccessControl.findProblem(kafka));
        if (open != null) open.ifPresent(problems::add);
        var traffic = find("The traffic is", this::traffic);
        var storage = find("The backup is", this::storage);
        var memory = find("The use of memory is", this::memory);
        var catalog = find("Groups and queues are", () -> catalog(state));
        var queues = catalog == null ? null : find("The queues are", () -> queues(catalog));
        var groups = catalog == null ? null : find("The groups are", () -> groups(catalog));
        return new ClusterStatus(
                state, problems, tolerance, traffic, groups, queues, storage, memory, List.copyOf(gaps));
    }

    /// Null if the query fails.
    ///
    /// @param subject the beginning of the sentence that says so
    private <T> @Nullable T find(String subject, Retries.Attempt<T> query) throws InterruptedException {
        try {
            return query.run();
        } catch (IOException | ApiException e) {
            boolean isForbidden = e instanceof ClientException refused && refused.isMissingRight();
            gaps.add("%s unknown: %s.".formatted(subject, isForbidden ? "you lack the permission" : e.getMessage()));
            return null;
        }
    }

    private Traffic traffic() throws IOException, InterruptedException {
        var clients = ClientList.of(survey(), ClientQuery.of("", ""));
        gaps.addAll(clients.gaps());
        return Traffic.of(clients);
    }

    private List<MemoryOperation.Usage> memory() throws IOException, InterruptedException {
        return survey().askAll(MemoryOperation.MEMORY, new Done()).stream()
                .sorted(Comparator.comparingLong(MemoryOperation.Usage::usedPercent)
                        .reversed())
                .toList();
    }

    /// One for all questions, so that a silent node costs its time only once.
    private NodeSurvey survey() throws IOException, InterruptedException {
        if (survey == null) survey = new NodeSurvey(kafka);
        return survey;
    }

    private StorageStatus storage() throws IOException, InterruptedException {
        var storage = new StorageRequests(kafka).status();
        if (storage.nodes().isEmpty()) throw new UnansweredException("no node reports on its object store");
        for (int node : storage.silentNodes()) gaps.add("Node %d does not report on its object store.".formatted(node));
        return storage;
    }

    /// No node lists the groups whose partition of the offsets topic has no leader.
    private GroupCatalog catalog(ClusterState state) throws IOException, InterruptedException {
        var catalog = GroupCatalog.readAvailable(kafka);
        for (int node : catalog.silentNodes())
            gaps.add("Node %d does not list its groups, so groups and queues may be missing.".formatted(node));
        boolean lacksCoordinator = state.topics().stream()
                .filter(topic -> topic.name().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                .anyMatch(
                        topic -> PartitionHealth.ofMetadata(topic.partitions()).offline() > 0);
        if (lacksCoordinator) gaps.add("Groups and queues without a coordinator are missing.");
        if (catalog.groups().isEmpty()
                && (lacksCoordinator || !catalog.silentNodes().isEmpty()))
            throw new UnansweredException("their coordinators are unavailable");
        return catalog;
    }

    private List<QueueDescription> queues(GroupCatalog catalog) throws IOException, InterruptedException {
        var names = catalog.groups().stream().filter(StatusSurvey::isQueue).map(ListedGroup::groupId);
        return new QueueQueries(kafka)
                .summarize(names.toList()).stream().sorted(LONGEST_FIRST).toList();
    }

    private List<GroupBacklog> groups(GroupCatalog catalog) throws IOException, InterruptedException {
        var names = catalog.groups().stream()
                .filter(group -> !isQueue(group) && !RedriveProgress.isStoredIn(group))
                .map(ListedGroup::groupId);
        return GroupBacklog.read(kafka, names.toList());
    }

    private static boolean isQueue(ListedGroup group) {
        return group.groupType().equalsIgnoreCase("share");
    }
}
