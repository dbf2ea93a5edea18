package io.millrace.link.check;

import io.millrace.config.ConfigSource;
import io.millrace.config.GroupSettings;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Link;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;

/// Finds the settings and the progress that share groups would leave behind.
///
/// @param topics the names at the source of the copied topics and views
record ShareGroupCheck(LocalCluster cluster, SourceCluster source, Link link, Set<String> topics) {

    Task<List<Difference>> run() {
        if (link.mode() == Link.Mode.ENDED) return Task.of(List.of());
        return GroupRequests.list(cluster)
                .then(own -> GroupRequests.list(source).then(theirs -> {
                    var copied =
                            own.stream().map(GroupRequests.ListedGroup::name).collect(Collectors.toSet());
                    var shareGroups = theirs.stream()
                            .filter(group ->
                                    group.isShareGroup() && link.spec().groups().matches(group.name()))
                            .toList();
                    return Task.flatCollect(shareGroups, group -> check(group, copied.contains(group.name())));
                }));
    }

    /// @param isCopied whether the group exists here. The link copies its settings before that
    private Task<List<Difference>> check(GroupRequests.ListedGroup group, boolean isCopied) {
        return GroupRequests.offsets(source, group, topics::contains, true).then(offsets -> {
            var found = new ArrayList<Difference>();
            if (offsets.isEmpty()) return Task.of(found);
            if (offsets.stream().allMatch(offset -> offset.state() == null)
                    || !cluster.image().level().includes(ClusterLevel.COMPLETE_CUTOVERS))
                found.add(difference(
                        group.name(),
                        "would get the finished records after its first unfinished record again",
                        "let it finish its retries before it moves; between Millrace clusters, upgrade both"));
            return SourceSnapshot.describeConfigs(source, ConfigResource.Kind.GROUP, List.of(group.name()))
                    .map(results -> {
                        var result = results.getFirst();
                        if (result.errorCode() != 0)
                            found.add(difference(
                                    group.name(),
                                    "gets none of its settings: the source answers "
                                            + Errors.forCode(result.errorCode()),
                                    "allow DescribeConfigs on the group at the source"));
                        else if (isCopied && link.spec().prefix().isEmpty())
                            found.addAll(refusedSettings(group.name(), result));
                        return found;
                    });
        });
    }

    private List<Difference> refusedSettings(String group, DescribeConfigsResult theirs) {
        var own = cluster.image().config(ConfigResource.group(group));
        return theirs.configs().stream()
                .filter(entry -> entry.configSource() == ConfigSource.GROUP.id()
                        && entry.value() != null
                        && !GroupSettings.isOfOneCluster(entry.name())
                        && !entry.value().equals(own.get(entry.name())))
                .map(entry -> difference(
                        group,
                        "has %s only at the source".formatted(SourceText.excerpt(entry.name() + "=" + entry.value())),
                        "set it with `millrace config set`, which names the limit of this cluster that refuses it"))
                .toList();
    }

    private static Difference difference(String group, String reason, String remedy) {
        var name = SourceText.excerpt(group);
        return new Difference(Difference.Kind.GROUP, name, "share group %s %s".formatted(name, reason), remedy);
    }
}
