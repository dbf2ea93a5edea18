package io.millrace.link.sync;

import static io.millrace.model.NameText.shellWord;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.GroupRequests.ListedGroup;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Task;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Copies the offsets of the groups of one link. That goes on after a cutover for the groups that have not moved
/// yet.
final class OffsetSync {

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final ShareGroupSync shareGroups;
    private final RegionOffsets regions;

    /// Whether each is a share group, for the groups that had offsets in the last round. A listing does not show
    /// which coordinators are missing in it.
    private final Map<String, Boolean> known = new TreeMap<>();

    /// Of the share groups at the source, by the partitions here.
    private final Map<String, Map<TopicPartition, GroupOffset>> lastStartOffsets = new HashMap<>();

    OffsetSync(LocalCluster cluster, SourceCluster source) {
        this.cluster = cluster;
        this.source = source;
        this.shareGroups = new ShareGroupSync(cluster, source);
        this.regions = new RegionOffsets(cluster);
    }

    /// Completes with the troubles of single groups. A group or broker that fails holds up no other.
    Task<List<Trouble>> run(Link link, SourceSnapshot snapshot) {
        var mirrors = OffsetLimits.followed(cluster.image(), link, snapshot);
        var shared = RegionOffsets.sharedTopics(cluster.image(), link, snapshot);
        if ((mirrors.isEmpty() && shared.isEmpty())
                || link.spec().groups().included().isEmpty()) return Task.of(List.of());
        var kind = !shared.isEmpty() || RegionOffsets.isRegion(link, snapshot) ? Kind.BETWEEN_REGIONS : Kind.ONE_WAY;
        return OffsetLimits.find(cluster, mirrors, snapshot)
                .then(limits -> OffsetLimits.ofTopics(cluster, shared, snapshot)
                        .then(returning -> run(new Round(link, limits, returning, kind, new TreeMap<>(known)))));
    }

    /// The same, but fails unless all offsets are stable and copied.
    Task<List<Trouble>> runLast(Link link, List<MirroredTopic> mirrors, SourceSnapshot snapshot) {
        if (mirrors.isEmpty() || link.spec().groups().included().isEmpty()) return Task.of(List.of());
        return OffsetLimits.find(cluster, mirrors, snapshot)
                .then(limits -> limits.areKnown(mirrors)
                        ? run(new Round(link, limits, new OffsetLimits(), Kind.FINAL, new TreeMap<>(known)))
                        : Task.failed("a partition has lost contact with the source"));
    }

    private enum Kind {
        ONE_WAY,
        BETWEEN_REGIONS,
        FINAL
    }

    /// @param returning for the [RegionOffsets#sharedTopics]
    /// @param unlisted  the known groups that no broker has listed so far
    private record Round(
            Link link, OffsetLimits limits, OffsetLimits returning, Kind kind, Map<String, Boolean> unlisted) {

        boolean isFinal() {
            return kind == Kind.FINAL;
        }

        boolean covers(String topic) {
            return limits.covers(topic) || returning.covers(topic);
        }
    }

    private Task<List<Trouble>> run(Round round) {
        var listed = round.isFinal()
                ? GroupRequests.listAll(source).then(groups -> copyAll(round, groups))
                : Task.flatCollect(
                        source.nodes(),
                        node -> GroupRequests.list(source, node).then(groups -> copyAll(round, groups)));
        return listed.then(troubles -> copyUnlisted(round).map(_ -> troubles));
    }

    private Task<List<Trouble>> copyAll(Round round, List<ListedGroup> groups) {
        groups.forEach(group -> round.unlisted().remove(group.name()));
        return Task.flatCollect(
                groups.stream()
                        .filter(group -> round.link().spec().groups().matches(group.name()))
                        .toList(),
                group -> copy(round, group));
    }

    private Task<List<Trouble>> copyUnlisted(Round round) {
        return Task.flatCollect(
                round.unlisted().entrySet(),
                entry -> GroupRequests.locate(source, entry.getKey(), entry.getValue())
                        .then(group -> copy(round, group)));
    }

    private Task<List<Trouble>> copy(Round round, ListedGroup group) {
        boolean isLast =
                round.isFinal() || (group.isShareGroup() && round.link().mode() == Link.Mode.ENDED);
        return GroupRequests.offsets(source, group, round::covers, isLast).then(offsets -> {
            if (offsets.isEmpty()) {
                if (round.isFinal()) return Task.of(List.of());
                forget(group.name());
                return troubleWithoutOffsets(round.link(), group);
            }
            known.put(group.name(), group.isShareGroup());
            return write(round, group, offsets).then(isCopied -> troubleOf(round, group, isCopied));
        });
    }

    private Task<Boolean> write(Round round, ListedGroup group, List<GroupOffset> offsets) {
        var name = group.name();
        var mirrored = round.limits().translate(offsets);
        var returning = round.returning().translate(offsets);
        if (!group.isShareGroup())
            return round.kind() == Kind.BETWEEN_REGIONS
                    ? regions.commit(name, mirrored, returning)
                    : OffsetWriter.commit(cluster, name, mirrored, CommittedOffset.COPIED);
        // without a prefix, each region would overwrite the group's settings in the other
        if (round.link().spec().prefix().isEmpty()
                && offsets.stream()
                        .noneMatch(offset ->
                                round.limits().covers(offset.partition().topic()))) return Task.of(true);
        return regions.advanced(name, returning)
                .then(advanced -> shareGroups.copy(
                        round.link(),
                        name,
                        Stream.concat(withoutSettled(name, mirrored).stream(), advanced.stream())
                                .toList()));
    }

    /// After a cutover, a share group follows only while it advances at the source. So a reset here is not undone.
    private List<GroupOffset> withoutSettled(String group, List<GroupOffset> offsets) {
        var image = cluster.image();
        var last = lastStartOffsets.computeIfAbsent(group, _ -> new HashMap<>());
        var wanted = new ArrayList<GroupOffset>();
        for (var offset : offsets) {
            var before = last.put(offset.partition(), offset);
            boolean isMirror = OffsetLimits.isMirror(image, offset.partition().topic());
            if (isMirror || (before != null && hasChanged(before, offset))) wanted.add(offset);
        }
        return wanted;
    }

    private static boolean hasChanged(GroupOffset before, GroupOffset now) {
        if (before.state() == null || now.state() == null) return before.offset() != now.offset();
        return !before.equals(now);
    }

    private void forget(String group) {
        lastStartOffsets.remove(group);
        known.remove(group);
        shareGroups.forget(group);
        regions.forget(group);
    }

    /// The gate cannot keep members from joining at the source later. A group with offsets in other topics is
    /// only a namesake.
    private Task<List<Trouble>> troubleWithoutOffsets(Link link, ListedGroup group) {
        if (!link.spec().prefix().isEmpty()) return Task.of(List.of());
        var runsThere = GroupRequests.hasMembers(source, group)
                .then(hasMembers -> hasMembers
                        ? GroupRequests.offsets(source, group, _ -> true, false).map(List::isEmpty)
                        : Task.of(false));
        var runsTwice =
                runsThere.then(isThere -> isThere ? GroupRequests.hasMembers(cluster, group.name()) : Task.of(false));
        var trouble = new Trouble(
                "group " + SourceText.excerpt(group.name()) + " has members in both clusters",
                "stop them in one; " + GroupHandover.exclusion(link, group.name()));
        return runsTwice.map(isTwice -> isTwice ? List.of(trouble) : List.of());
    }

    /// With a prefix, groups of the same name normally run in both clusters.
    private Task<List<Trouble>> troubleOf(Round round, ListedGroup group, boolean isCopied) {
        boolean isCutOver = round.isFinal() || round.link().mode() == Link.Mode.ENDED;
        if (!round.link().spec().prefix().isEmpty() || (isCopied && !isCutOver)) return Task.of(List.of());
        var name = SourceText.excerpt(group.name());
        var trouble = isCopied || round.link().mode() == Link.Mode.ENDED
                ? new Trouble("group " + name + " still has members at the source", "stop them, then start them here")
                : new Trouble(
                        "group " + name + " runs at the source, but has offsets of its own here, which are kept",
                        "if it was only tried out here, type `millrace group delete " + shellWord(name) + "`");
        return GroupRequests.hasMembers(source, group).map(hasMembers -> hasMembers ? List.of(trouble) : List.of());
    }
}
