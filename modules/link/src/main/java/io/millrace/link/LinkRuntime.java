package io.millrace.link;

import io.millrace.link.admin.LinkAdmin;
import io.millrace.link.admin.QueryAnswers;
import io.millrace.link.bridge.Bridges;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.duty.LinkDuties;
import io.millrace.link.mirror.LinkTraffic;
import io.millrace.link.mirror.ShardMirrors;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.link.sync.ForwardedCreation;
import io.millrace.link.sync.GroupGate;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.quorum.Quorum;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.coordinator.BrokerClients;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The links of one node. Creates its parts only when the cluster has a link, or somebody asks about links.
public final class LinkRuntime {

    /// Everything but `mirrors` and `clusters` belongs to the first loop.
    private record Parts(
            PerShard<LocalCluster> clusters,
            PerShard<ShardMirrors> mirrors,
            LinkDuties duties,
            LinkAdmin admin,
            ForwardedCreation creation,
            QueryAnswers queries,
            GroupGate groups) {}

    private final ShardContext context;
    private final Shards shards;
    private final Quorum quorum;
    private final AutoTopicCreator topics;
    private final Supplier<Sources> sources;
    private final Shard first;

    /// By the name of the link. Guarded by this object, since all loops share it.
    private final Map<String, LinkTraffic> traffic = new HashMap<>();

    /// Created by any loop, with the lock of this object.
    private volatile @Nullable Parts parts;

    /// Belongs to the first loop.
    private @Nullable Bridges bridges;

    /// @param sources called at most once
    public LinkRuntime(
            ShardContext context, Shards shards, Quorum quorum, AutoTopicCreator topics, Supplier<Sources> sources) {
        this.context = context;
        this.shards = shards;
        this.quorum = quorum;
        this.topics = topics;
        this.sources = sources;
        this.first = shards.all().getFirst();
    }

    /// Runs on the loop of `shard`, in the task that has applied a new image.
    public void onMetadataUpdate(Shard shard, ClusterImage before) {
        var links = shard.image().links();
        if (parts == null && links.all().isEmpty() && links.mirrors().isEmpty()) return;
        // the update reads every mirror, and users, ACLs and uploads do not concern it
        if (!links.equals(before.links()) || !shard.image().deltaSince(before).isEmpty())
            parts().mirrors().of(shard).onMetadataUpdate();
        if (shard != first) return;
        parts().duties().onMetadataUpdate();
        for (var link : before.links().all()) if (links.find(link.name()).isEmpty()) removeTraffic(link);
    }

    /// The caller has checked the rights. Completes on the loop of `caller`.
    public Promise<LinkAnswer> answer(Shard caller, LinkRequest request, Requester requester) {
        return shards.call(
                first,
                caller,
                _ -> parts().admin().onBehalfOf(requester).answer(request),
                () -> new LinkAnswer.Failed(Errors.NOT_CONTROLLER, "the node is stopping"));
    }

    /// The same for the query of a node.
    public Promise<LinkReport> answer(Shard caller, LinkQuery query) {
        return shards.call(
                first,
                caller,
                _ -> parts().queries().answer(query),
                () -> new LinkReport.Failed("the node is stopping"));
    }

    /// Whether a new member may join a group now; see [GroupGate#mayJoin].
    public Promise<Boolean> mayJoin(Shard caller, String group, Supplier<Collection<String>> topics) {
        if (parts == null || GroupGate.linksOf(caller.image(), group).isEmpty()) return Promise.completed(true);
        var subscribed = topics.get();
        return shards.call(first, caller, _ -> parts().groups().mayJoin(group, subscribed), () -> false);
    }

    /// Creates the topics of a client here, or at the source of a link; see [ForwardedCreation].
    ///
    /// @param isAutomatic whether the client has only asked for their metadata
    public Promise<ControllerResponse> createTopics(
            Shard caller, CreateTopics command, boolean isAutomatic, Requester requester) {
        if (command.validateOnly()) return quorum.submit(command, caller.loop());
        var own = new ArrayList<NewTopic>();
        var forwarded = new ArrayList<Promise<CreatedTopic>>();
        for (var topic : command.topics())
            ForwardedCreation.linkOf(caller.image(), topic)
                    .ifPresentOrElse(
                            link -> forwarded.add(forward(caller, link, topic, isAutomatic)), () -> own.add(topic));
        if (own.isEmpty()) return Promise.allOf(forwarded).map(TopicsCreated::new);
        return quorum.submit(new CreateTopics(own, command.defaults(), command.seed(), false), caller.loop(), requester)
                .flatMap(response -> {
                    if (!(response instanceof TopicsCreated(var created))) return Promise.completed(response);
                    return Promise.allOf(forwarded)
                            .map(others -> new TopicsCreated(Stream.concat(created.stream(), others.stream())
                                    .toList()));
                });
    }

    private Promise<CreatedTopic> forward(Shard caller, Link link, NewTopic topic, boolean isAutomatic) {
        return shards.call(
                first,
                caller,
                _ -> isAutomatic
                        ? Promise.completed(parts().creation().request(link, topic))
                        : parts().creation().create(link, topic),
                () -> new CreatedTopic(
                        topic.name(), Errors.LEADER_NOT_AVAILABLE, "the node is stopping", null, Map.of()));
    }

    /// Lets this node run bridges to RabbitMQ. Any thread.
    public void setBridges(Bridges started) {
        Shards.execute(first, () -> {
            bridges = started;
            if (parts != null) parts().duties().onMetadataUpdate();
        });
    }

    /// Runs on the loop of `shard`, when the node stops.
    public void close(Shard shard) {
        if (parts == null) return;
        if (shard == first) parts().duties().close();
        parts().mirrors().of(shard).close();
        parts().clusters().of(shard).close();
    }

    private synchronized Parts parts() {
        var existing = parts;
        if (existing != null) return existing;
        var opener = sources.get();
        var clients = BrokerClients.perShard(context, shards, "links");
        var clusters =
                new PerShard<>(shards, shard -> new LocalCluster(shard, context, clients.of(shard), quorum, topics));
        var mirrors =
                new PerShard<>(shards, shard -> new ShardMirrors(clusters.of(shard), shards, opener, this::trafficOf));
        var cluster = clusters.of(first);
        var duties = new LinkDuties(cluster, opener, () -> Optional.ofNullable(bridges));
        var groups = new GroupGate(cluster, opener);
        var admin = new LinkAdmin(cluster, opener, duties);
        var creation = new ForwardedCreation(cluster, opener);
        var answers = new QueryAnswers(cluster, shards, mirrors, duties, groups);
        var created = new Parts(clusters, mirrors, duties, admin, creation, answers, groups);
        parts = created;
        return created;
    }

    private synchronized LinkTraffic trafficOf(Link link) {
        return traffic.computeIfAbsent(link.name(), name -> new LinkTraffic(name, context.metrics()));
    }

    private synchronized void removeTraffic(Link link) {
        if (traffic.remove(link.name()) != null) LinkTraffic.removeMetrics(link.name(), context.metrics());
    }
}
