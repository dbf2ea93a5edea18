package io.millrace.link.admin;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.duty.LinkDuties;
import io.millrace.link.mirror.ShardMirrors;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.link.query.ReplicaReport;
import io.millrace.link.sync.GroupGate;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shards;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Answers [LinkQuery]s.
public record QueryAnswers(
        LocalCluster cluster, Shards shards, PerShard<ShardMirrors> mirrors, LinkDuties duties, GroupGate groups) {

    public Promise<LinkReport> answer(LinkQuery query) {
        return switch (query) {
            case LinkQuery.OfReplicas(long index, var topics) -> replicas(index, topics);
            case LinkQuery.OfFindings(var link) ->
                Promise.completed(duties.findings(link).with(groups.troubles(link)));
            case LinkQuery.OfSource(var link) -> describeSource(link);
            case LinkQuery.SetExports(var exports) -> setExports(exports);
        };
    }

    private Promise<LinkReport> replicas(long index, List<Uuid> topics) {
        var reports = shards.all().stream()
                .map(shard -> shards.<List<ReplicaReport>>call(
                        shard,
                        cluster.shard(),
                        _ -> LocalCluster.whenApplied(shard, index)
                                .flatMap(_ -> mirrors.of(shard).report(topics)),
                        List::of))
                .toList();
        return Promise.allOf(reports)
                .map(all -> new LinkReport.Replicas(
                        all.stream().flatMap(List::stream).toList()));
    }

    /// The loop of the link's connection may have listed a topic that this loop does not have yet.
    private Promise<LinkReport> describeSource(Uuid link) {
        return cluster.latestImage().map(image -> {
            var delaying = image.topics().stream()
                    .filter(topic -> image.ownPolicy(topic.name()).hadDelays())
                    .map(Topic::id)
                    .sorted()
                    .toList();
            var report = new LinkReport.Source(
                    new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), delaying, rights(image));
            image.links()
                    .mirrors()
                    .forEach((id, mirror) ->
                            report.mirrors().put(id, new LinkReport.SourceMirror(mirror, forks(image, id))));
            image.links()
                    .exports()
                    .forEach((id, exports) -> exports.stream()
                            .filter(export -> export.link().equals(link))
                            .forEach(export -> report.exports().put(id, export)));
            for (var view : image.views())
                report.views()
                        .put(
                                view.name(),
                                Optional.ofNullable(
                                        image.provenance().viewCreators().get(view.id())));
            for (var own : image.links().all())
                if (!own.spec().isBridge()) report.links().put(own.id(), own.spec());
            return report;
        });
    }

    private static List<Fork> forks(ClusterImage image, Uuid topic) {
        var mirror = MirroredTopic.find(image, topic).orElseThrow();
        var forks = mirror.partitions().stream()
                .map(image.links()::partition)
                .filter(MirrorPartition::isComplete)
                .flatMap(partition ->
                        Stream.ofNullable(partition.fork()).map(fork -> fork.withContactSince(partition.currentAtMs())))
                .toList();
        return mirror.state().isDetached()
                        && forks.size() == mirror.topic().partitions().size()
                ? forks
                : List.of();
    }

    private static LinkReport.Rights rights(ClusterImage image) {
        var copying = image.links().all().stream()
                .filter(link -> link.spec().copiesAcls() && link.mode() != Link.Mode.ENDED)
                .toList();
        var acls = image.accessControl().acls().byId().entrySet().stream()
                .filter(entry -> copying.stream().anyMatch(link -> link.owns(entry.getKey())))
                .map(Map.Entry::getValue)
                .toList();
        return new LinkReport.Rights(new TreeMap<>(image.provenance().deadLetterTopics()), acls);
    }

    private Promise<LinkReport> setExports(SortedMap<Uuid, Export> exports) {
        return cluster.change(new LinkCommand.SetExports(exports)).result().flatMap(reply -> {
            if (reply instanceof Result.Failed<?> failure)
                return Promise.completed(new LinkReport.Failed("the source refuses: " + failure.problem()));
            var holding = exports.entrySet().stream()
                    .filter(entry -> entry.getValue().fence() == Export.Fence.HOLDING
                            && cluster.image().links().exports(entry.getKey()).contains(entry.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            int partitions = holding.stream()
                    .mapToInt(id ->
                            cluster.image().topic(id).orElseThrow().partitions().size())
                    .sum();
            // the link may not know all partitions yet, so it could not tell that a report is missing
            return cluster.replicasOf(holding)
                    .map(replicas -> replicas.leaders().size() < partitions
                            ? new LinkReport.Failed("a partition has no leader at the source")
                            : replicas);
        });
    }
}
