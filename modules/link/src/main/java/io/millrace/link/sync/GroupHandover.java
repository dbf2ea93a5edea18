package io.millrace.link.sync;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.GroupRequests.ListedGroup;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.metadata.image.Link;
import io.millrace.model.NameText;
import io.millrace.model.Task;
import io.millrace.model.link.Trouble;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// One attempt to take a group over from the source of a link, for the [GroupGate].
///
/// @param hasWaited whether members were refused a moment ago
record GroupHandover(LocalCluster cluster, SourceCluster source, Link link, String name, boolean hasWaited) {

    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(1_300);

    /// For a group that may run in both clusters. It waits only if it has left another region, for the mirrors.
    Task<Optional<Trouble>> runBetweenRegions() {
        return run().then(obstacle -> obstacle.equals(Optional.of(laggingMirrors()))
                ? SourceSnapshot.take(source, link, cluster.image())
                        .map(snapshot -> obstacle.filter(_ -> RegionOffsets.isRegion(link, snapshot)))
                : Task.of(Optional.empty()));
    }

    /// For a group that has its offsets here.
    Task<Optional<Trouble>> checkMembers() {
        return GroupRequests.hasMembers(source, name)
                .then(hasMembers -> hasMembers ? waitsForMembers() : Task.of(Optional.empty()));
    }

    /// Copies the last offsets of the group, or completes with what it waits for. Fails if that is unknown.
    Task<Optional<Trouble>> run() {
        return GroupRequests.find(source, name)
                .then(found -> found.map(this::takeOver).orElseGet(this::takeOverUnknown));
    }

    /// A source soon forgets a group without members and offsets.
    private Task<Optional<Trouble>> takeOverUnknown() {
        return hasWaited
                ? SourceSnapshot.take(source, link, cluster.image()).then(this::awaitTables)
                : Task.of(Optional.empty());
    }

    private Task<Optional<Trouble>> awaitTables(SourceSnapshot snapshot) {
        return new TableCatchUp(cluster, source, snapshot)
                .run(new TopicPlan(link, snapshot, cluster.image()))
                .then(areCurrent -> areCurrent
                        ? Task.of(Optional.empty())
                        : waitsFor(
                                "the mirrors of compacted topics, which may have its positions",
                                "let the link catch up; " + exclusion(link, name)));
    }

    private Task<Optional<Trouble>> takeOver(ListedGroup group) {
        return GroupRequests.hasMembers(source, group).then(hasMembers -> {
            if (hasMembers) return waitsForMembers();
            return SourceSnapshot.take(source, link, cluster.image())
                    .then(snapshot -> hasLockedRecords(group, snapshot)
                            .then(isWorking -> isWorking
                                    ? waitsFor("the records that its workers hold at the source", "")
                                    : copy(group, snapshot)));
        });
    }

    /// During a long job, a worker that uses HTTP is no member.
    private Task<Boolean> hasLockedRecords(ListedGroup group, SourceSnapshot snapshot) {
        if (!group.isShareGroup() || !snapshot.hasLinks()) return Task.of(false);
        return GroupRequests.offsets(source, group, _ -> true, false).then(offsets -> {
            var started = GroupOffset.byPartition(offsets);
            var partitions = snapshot.metadata().partitions().stream()
                    .filter(partition -> started.containsKey(partition.name()))
                    .toList();
            return Task.collect(partitions, partition -> GroupRequests.hasLockedRecords(source, name, partition))
                    .map(all -> all.contains(true));
        });
    }

    /// The remedy for the namesake of a group at the source. `link alter` replaces the whole list.
    static String exclusion(Link link, String group) {
        var excluded = Stream.concat(link.spec().groups().excluded().stream(), Stream.of(group));
        return "if the group here is another application, type `millrace link alter %s --exclude-groups %s`"
                .formatted(link.name(), excluded.map(NameText::shellWord).collect(Collectors.joining(" ")));
    }

    private Task<Optional<Trouble>> copy(ListedGroup group, SourceSnapshot snapshot) {
        var image = cluster.image();
        var plan = new TopicPlan(link, snapshot, image);
        var planned = Stream.concat(
                        plan.topics().stream().map(topic -> topic.origin().topic()),
                        plan.views().stream().map(TopicPlan.CopiedView::sourceName))
                .collect(Collectors.toSet());
        var mirrored = OffsetLimits.find(cluster, OffsetLimits.followed(image, link, snapshot), snapshot);
        return mirrored.then(limits -> copyBetweenRegions(group, snapshot, limits)
                .then(_ -> GroupRequests.offsets(
                        source, group, topic -> limits.covers(topic) || planned.contains(topic), true))
                .then(offsets -> {
                    if (offsets.isEmpty()) return awaitTables(snapshot);
                    var topics =
                            offsets.stream().map(offset -> offset.partition().topic());
                    return topics.allMatch(limits::covers) ? copy(group, limits, offsets) : waitsForMirrors();
                }));
    }

    private Task<?> copyBetweenRegions(ListedGroup group, SourceSnapshot snapshot, OffsetLimits mirrors) {
        var shared = RegionOffsets.sharedTopics(cluster.image(), link, snapshot);
        if (shared.isEmpty() || group.isShareGroup()) return Task.done();
        return OffsetLimits.ofTopics(cluster, shared, snapshot)
                .then(origins -> copyBetweenRegions(group, mirrors, origins));
    }

    /// A lower commit here is either stale or a reset. Only the rounds of the links know that, so one is awaited.
    private Task<?> copyBetweenRegions(ListedGroup group, OffsetLimits mirrors, OffsetLimits origins) {
        return GroupRequests.offsets(source, group, topic -> mirrors.covers(topic) || origins.covers(topic), true)
                .then(offsets -> {
                    var regions = new RegionOffsets(cluster);
                    var mirrored = mirrors.translate(offsets);
                    var returning = origins.translate(offsets);
                    var all = Stream.concat(mirrored.stream(), returning.stream());
                    return regions.wouldReplace(name, all.toList()).then(isInDoubt -> {
                        if (!isInDoubt || link.isPaused()) return regions.commit(name, mirrored, returning);
                        var own = returning.stream().filter(GroupOffset::isOwn).toList();
                        return write(group, own)
                                .then(_ -> cluster.after(ROUND_NS).asTask());
                    });
                });
    }

    /// A detached mirror gets no more records, so nobody waits for it.
    private Task<Optional<Trouble>> copy(ListedGroup group, OffsetLimits limits, List<GroupOffset> offsets) {
        return GroupRequests.offsets(cluster, name, group.isShareGroup()).then(local -> {
            var needed = offsets.stream()
                    .filter(offset -> {
                        var partition = limits.localPartition(offset.partition());
                        var here = local.get(partition);
                        return isMirror(partition) && (here == null || (!here.isOwn() && here.offset() < offset.end()));
                    })
                    .toList();
            return (limits.reach(needed) ? Task.of(needed) : withinLogs(needed))
                    .then(valid -> write(group, limits.translate(offsets))
                            .then(_ -> limits.reach(valid) ? Task.of(Optional.empty()) : waitsForMirrors()));
        });
    }

    /// After a cutover, a share group that has not waited may have been reset here, which must stay.
    private Task<?> write(ListedGroup group, List<GroupOffset> offsets) {
        if (!group.isShareGroup()) return OffsetWriter.commit(cluster, name, offsets, CommittedOffset.COPIED);
        var wanted = offsets.stream()
                .filter(offset -> hasWaited || isMirror(offset.partition()))
                .toList();
        return wanted.isEmpty() ? Task.done() : new ShareGroupSync(cluster, source).copy(link, name, wanted);
    }

    private boolean isMirror(TopicPartition partition) {
        return OffsetLimits.isMirror(cluster.image(), partition.topic());
    }

    private Task<Optional<Trouble>> waitsForMembers() {
        return waitsFor("its members at the source", "stop them; " + exclusion(link, name));
    }

    private Task<Optional<Trouble>> waitsForMirrors() {
        return Task.of(Optional.of(laggingMirrors()));
    }

    private Trouble laggingMirrors() {
        return waiting(
                "the mirrors to reach its offsets",
                link.isPaused() ? "type `millrace link resume " + link.name() + "`" : "");
    }

    private Task<Optional<Trouble>> waitsFor(String what, String remedy) {
        return Task.of(Optional.of(waiting(what, remedy)));
    }

    private Trouble waiting(String what, String remedy) {
        return new Trouble("group " + SourceText.excerpt(name) + " waits for " + what, remedy);
    }

    /// A group may have an offset beyond the end of its partition, which no mirror would ever reach.
    private Task<List<GroupOffset>> withinLogs(List<GroupOffset> offsets) {
        var ends = source.metadata(offsets.stream()
                        .map(offset -> offset.partition().topic())
                        .distinct()
                        .toList())
                .then(metadata -> PartitionRequests.offsets(source, metadata.partitions(), PartitionRequests.LATEST));
        return ends.map(found -> offsets.stream()
                .map(offset ->
                        offset.in(offset.partition().topic(), found.getOrDefault(offset.partition(), Long.MAX_VALUE)))
                .toList());
    }
}
