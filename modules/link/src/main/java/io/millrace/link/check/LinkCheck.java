package io.millrace.link.check;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.duty.LinkStatuses;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists what would differ for clients after the cutover of a link.
///
/// Invariant: a part that cannot be checked is listed as unknown.
public final class LinkCheck {

    /// Of each kind; further differences are only counted.
    private static final int MAX_DIFFERENCES = 200;

    /// Then the pending requests fail, so that the operator still gets an answer.
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(25);

    private LinkCheck() {}

    /// @param link need not exist yet
    public static Promise<LinkAnswer> run(LocalCluster cluster, Link link, Supplier<Result<SourceCluster>> source) {
        var parts = new ArrayList<Promise<List<Difference>>>();
        if (!link.spec().isBridge())
            parts.add(orUnknown("the source", Sources.use(source.get(), opened -> compare(cluster, link, opened))));
        if (cluster.image().links().find(link.id()).isPresent())
            parts.add(LinkStatuses.of(cluster, link).map(LinkCheck::ofStatus));
        return all(parts).map(found -> new LinkAnswer.Checked(shortened(found)));
    }

    /// An ended link is taken for a copying link, which shows the topics that the source has created since.
    private static Task<List<Difference>> compare(LocalCluster cluster, Link link, SourceCluster source) {
        var timeout = cluster.loop().schedule(TIMEOUT_NS, source::close);
        var copying = link.with(Link.Mode.COPYING);
        var compared = SourceSnapshot.take(source, copying, cluster.image()).then(snapshot -> {
            var plan = new TopicPlan(copying, snapshot, cluster.image());
            var topics = plan.names().keySet();
            return all(List.of(
                            new TopicCheck(cluster, source, link, plan, snapshot).run(),
                            FirstBatches.check(source, link, plan, snapshot, cluster.image()),
                            new GroupCheck(cluster, source, link, topics).run(),
                            orUnknown(
                                    "what applications need",
                                    new ApplicationCheck(source, link, plan, snapshot, cluster.image()).run()),
                            orUnknown("the share groups", new ShareGroupCheck(cluster, source, link, topics).run()),
                            orUnknown("the settings of the brokers", BrokerSettings.compare(cluster, source)),
                            orUnknown("the ACLs", new AccessCheck(cluster, source, link, plan, snapshot).run())))
                    .asTask();
        });
        return compared.andFinally(timeout::cancel);
    }

    private static List<Difference> ofStatus(LinkStatus status) {
        var found = new ArrayList<Difference>();
        if (status.state() == LinkStatus.State.PAUSED)
            found.add(new Difference(
                    Difference.Kind.LINK,
                    "",
                    "the link is paused",
                    "`millrace link resume %s`".formatted(status.name())));
        status.troubles().forEach(trouble -> found.add(of(Difference.Kind.LINK, trouble)));
        status.mirrors().stream()
                .flatMap(mirror -> mirror.partitions().stream())
                .flatMap(partition -> Stream.ofNullable(partition.trouble()))
                .filter(trouble -> trouble.uncopiedTopic().isPresent())
                .forEach(trouble -> found.add(of(Difference.Kind.TOPIC, trouble)));
        for (var mirror : status.mirrors())
            mirror.partitions().stream()
                    .filter(partition -> partition.state() == PartitionStatus.State.STOPPED)
                    .flatMap(partition -> Stream.ofNullable(partition.trouble()))
                    .findFirst()
                    .ifPresent(stop -> found.add(new Difference(
                            Difference.Kind.TOPIC,
                            mirror.topic(),
                            mirror.topic() + " has stopped: " + stop.reason(),
                            stop.remedy())));
        return found;
    }

    static Difference of(Difference.Kind kind, Trouble trouble) {
        var remedy = trouble.remedy().isEmpty() ? "the link goes on by itself when that is fixed" : trouble.remedy();
        return new Difference(kind, "", trouble.reason(), remedy);
    }

    private static List<Difference> shortened(List<Difference> all) {
        var reasons = new HashSet<String>();
        var byKind = all.stream()
                .filter(difference -> reasons.add(difference.reason()))
                .collect(Collectors.groupingBy(Difference::kind, TreeMap::new, Collectors.toList()));
        var listed = new ArrayList<Difference>();
        byKind.forEach((kind, found) -> {
            found.stream().limit(MAX_DIFFERENCES).forEach(listed::add);
            if (found.size() > MAX_DIFFERENCES)
                listed.add(new Difference(
                        kind,
                        "",
                        "%d more of this kind are not listed".formatted(found.size() - MAX_DIFFERENCES),
                        "fix the others, and check again"));
        });
        return listed;
    }

    static Promise<List<Difference>> orUnknown(String subject, Task<List<Difference>> check) {
        return check.orElse(failure -> List.of(Difference.unknown(subject, failure.message())));
    }

    static Promise<List<Difference>> all(List<Promise<List<Difference>>> checks) {
        return Promise.allOf(checks)
                .map(lists -> lists.stream().flatMap(List::stream).toList());
    }

    /// A name for each pattern, with that pattern. A listing hides what its user may not see, but a request for such a
    /// name is refused.
    static SortedMap<String, String> probes(NamePatterns patterns) {
        var probes = new TreeMap<String, String>();
        for (var pattern : patterns.included())
            probes.put(pattern.replace("*", "millrace-link-check").replace('?', '0'), pattern);
        probes.keySet().removeIf(patterns::excludes);
        return probes;
    }
}
