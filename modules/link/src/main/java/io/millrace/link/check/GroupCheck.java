package io.millrace.link.check;

import static io.millrace.model.NameText.shellWord;

import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.GroupRequests.ListedGroup;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.Call;
import io.millrace.link.connection.SourceText;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Finds the groups that would not go on here from their offsets at the source.
///
/// @param topics the names at the source of the copied topics and views
record GroupCheck(LocalCluster cluster, SourceCluster source, Link link, Set<String> topics) {

    Promise<List<Difference>> run() {
        return LinkCheck.all(List.of(
                LinkCheck.orUnknown("the permissions for groups", hiddenGroups()),
                LinkCheck.orUnknown("the offsets of groups", ownOffsets())));
    }

    /// Every broker checks the permission before it says that it is not the coordinator.
    Task<List<Difference>> hiddenGroups() {
        var probes = LinkCheck.probes(link.spec().groups());
        var request = new DescribeGroupsRequestData().setGroups(List.copyOf(probes.keySet()));
        return source.sendToAny(Call.of(request, 0, 5, DescribeGroupsResponseData.class))
                .map(response -> response.groups().stream()
                        .filter(group -> group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code())
                        .map(group -> new Difference(
                                Difference.Kind.GROUP,
                                "",
                                "the link's user may not describe every group that '%s' selects, so hidden groups get no offsets"
                                        .formatted(probes.get(group.groupId())),
                                "allow Describe on these groups at the source, or name the groups with --groups"))
                        .toList());
    }

    /// With a prefix, groups of the same name normally run in both clusters.
    Task<List<Difference>> ownOffsets() {
        if (!link.spec().prefix().isEmpty() || link.spec().groups().included().isEmpty()) return Task.of(List.of());
        return GroupRequests.list(cluster)
                .then(own -> GroupRequests.list(source).then(theirs -> {
                    var byName = new HashMap<String, ListedGroup>();
                    own.forEach(group -> byName.put(group.name(), group));
                    return Task.flatCollect(theirs, there -> {
                        var here = byName.get(there.name());
                        return here == null || !link.spec().groups().matches(there.name())
                                ? Task.of(List.of())
                                : compare(here, there);
                    });
                }));
    }

    /// The local offsets are read first, so a copied start offset of a share group is never ahead.
    private Task<List<Difference>> compare(ListedGroup here, ListedGroup there) {
        if (here.isShareGroup() != there.isShareGroup())
            return Task.of(List.of(difference(here, "is a share group in only one of the clusters")));
        return GroupRequests.offsets(cluster, here, topics::contains, false)
                .combine(() -> GroupRequests.offsets(source, there, topics::contains, false), (own, theirs) -> {
                    var atSource = GroupOffset.byPartition(theirs);
                    for (var offset : own) {
                        var same = atSource.getOrDefault(offset.partition(), offset);
                        var difference = compare(here, offset, same.offset());
                        if (difference.isPresent() && (offset.isOwn() || here.isShareGroup()))
                            return List.of(difference.get());
                    }
                    return List.of();
                });
    }

    /// From the time of forwarding on, a group that is ahead here has moved.
    private Optional<Difference> compare(ListedGroup group, GroupOffset own, long theirs) {
        boolean rereads = own.offset() < theirs && !group.isShareGroup();
        boolean skips = own.offset() > theirs && link.mode() == Link.Mode.COPYING;
        if (!rereads && !skips) return Optional.empty();
        var effect = rereads ? "read records again" : "skip records, unless it has moved";
        var reason = "has offsets of its own here, which are kept: %d in %s, where the source has %d. It would %s"
                .formatted(own.offset(), own.partition(), theirs, effect);
        return Optional.of(difference(group, reason));
    }

    private static Difference difference(ListedGroup group, String reason) {
        var name = SourceText.excerpt(group.name());
        var remedy = "if it was only tried out here, type `millrace group delete %s`".formatted(shellWord(name));
        return new Difference(Difference.Kind.GROUP, name, "group %s %s".formatted(name, reason), remedy);
    }
}
