package io.millrace.link.admin;

import io.millrace.link.check.FirstBatches;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.GroupRequests.ListedGroup;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.link.sync.AclSync;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.PlanItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Lists what a link copies, and what has to be moved by other means.
final class LinkPlan {

    private static final List<PlanItem> NEVER_COPIED = List.of(
            PlanItem.skipped(PlanItem.Kind.USERS, "", "no broker reveals passwords: create the users here"),
            PlanItem.skipped(PlanItem.Kind.QUOTAS, "", "set them here with `millrace quota set`"),
            PlanItem.skipped(
                    PlanItem.Kind.TRANSACTIONAL_IDS,
                    "",
                    "transactional producers start anew here, after the promotion"));

    private LinkPlan() {}

    static Task<LinkAnswer.Plan> of(SourceCluster source, Link link, ClusterImage image) {
        return SourceSnapshot.take(source, link, image).then(snapshot -> {
            var plan = new TopicPlan(link, snapshot, image);
            var parts = List.of(
                    topics(source, link, plan, snapshot, image),
                    Promise.completed(unmatched(link.spec(), snapshot)),
                    groups(source, link.spec(), plan.names(), snapshot),
                    acls(source, link.spec(), plan, snapshot, image).map(List::of),
                    Promise.completed(NEVER_COPIED));
            return Promise.allOf(parts)
                    .then(items -> Task.of(new LinkAnswer.Plan(
                            snapshot.metadata().clusterId(),
                            items.stream().flatMap(List::stream).toList())));
        });
    }

    private static Promise<List<PlanItem>> topics(
            SourceCluster source, Link link, TopicPlan plan, SourceSnapshot snapshot, ClusterImage image) {
        return FirstBatches.check(source, link, plan, snapshot, image)
                .map(differences -> plan.items().stream()
                        .map(item -> differences.stream()
                                .filter(found -> found.kind() == Difference.Kind.TOPIC
                                        && found.name().equals(item.localName()))
                                .findFirst()
                                .map(found -> PlanItem.skipped(item.kind(), item.name(), found.reason()))
                                .orElse(item))
                        .toList());
    }

    private static List<PlanItem> unmatched(LinkSpec spec, SourceSnapshot snapshot) {
        var items = new ArrayList<PlanItem>();
        var names = snapshot.metadata().topics().keySet();
        for (var pattern : spec.topics().unmatched(names))
            if (!snapshot.hidden().contains(pattern))
                items.add(
                        PlanItem.skipped(
                                PlanItem.Kind.TOPIC,
                                pattern,
                                "no topic matches it yet, as far as the link's user may see; * stands for any text, and a dot for itself"));
        for (var topic : snapshot.metadata().topics().values())
            if (!topic.isInternal() && !snapshot.settings().containsKey(topic.name()))
                items.add(PlanItem.skipped(
                        topic.name().equals(TopicNameRules.SCHEMAS) ? PlanItem.Kind.SCHEMAS : PlanItem.Kind.TOPIC,
                        SourceText.excerpt(topic.name()),
                        "the link does not select it"));
        return items;
    }

    private static Promise<List<PlanItem>> groups(
            SourceCluster source, LinkSpec spec, Map<String, String> topics, SourceSnapshot snapshot) {
        return GroupRequests.list(source)
                .then(groups -> Task.collect(groups, group -> group(source, spec, group, topics, snapshot)))
                .orElse(failure -> List.of(PlanItem.skipped(PlanItem.Kind.GROUP, "", failure.message())));
    }

    private static Task<PlanItem> group(
            SourceCluster source,
            LinkSpec spec,
            ListedGroup group,
            Map<String, String> topics,
            SourceSnapshot snapshot) {
        var kind = group.isShareGroup() ? PlanItem.Kind.SHARE_GROUP : PlanItem.Kind.GROUP;
        var name = SourceText.excerpt(group.name());
        var shareNote = snapshot.hasLinks()
                ? "with its finished records, delivery counts and pauses at a planned cutover, unless the source runs an older release"
                : "records after its first unfinished record are delivered again";
        if (!spec.groups().matches(group.name()))
            return Task.of(PlanItem.skipped(kind, name, "the link does not select it"));
        return GroupRequests.offsets(source, group, topics::containsKey, false)
                .map(offsets -> offsets.isEmpty()
                        ? PlanItem.skipped(kind, name, "it has no offsets in these topics yet")
                        : PlanItem.copied(kind, name, name, group.isShareGroup() ? shareNote : ""));
    }

    private static Promise<PlanItem> acls(
            SourceCluster source, LinkSpec spec, TopicPlan plan, SourceSnapshot snapshot, ClusterImage image) {
        if (!spec.copiesAcls())
            return Promise.completed(PlanItem.skipped(PlanItem.Kind.ACLS, "", "add --acls to copy them"));
        return AclSync.fetch(source, spec, plan, snapshot, image)
                .map(acls -> PlanItem.copied(
                        PlanItem.Kind.ACLS,
                        "",
                        "",
                        acls.size() + " on topics, groups and transactional ids; none on the cluster"))
                .orElse(failure -> PlanItem.skipped(PlanItem.Kind.ACLS, "", failure.message()));
    }
}
