package io.millrace.broker.activity;

import io.millrace.broker.group.GroupHistory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.Conditions;
import io.millrace.model.activity.GroupEvent;
import io.millrace.model.activity.WriteObstacle;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.Access;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;

/// Tells `millrace why` what only this node knows: why the partitions that it leads take no records, and what has
/// happened in a group that it coordinates. Either needs the right to describe the topic or group.
public final class ConditionListing {

    private final Shards shards;
    private final GroupHistory history;
    private final int nodeId;

    public ConditionListing(Shards shards, GroupHistory history, int nodeId) {
        this.shards = shards;
        this.history = history;
        this.nodeId = nodeId;
    }

    /// Only the first topic of the query counts.
    public Promise<Conditions> answer(RequestContext context, ClientQuery query) {
        var access = context.access();
        var events = access.allowsForGroup(Operation.DESCRIBE, query.group())
                ? history.of(query.group())
                : List.<GroupEvent>of();
        var topic = query.topics().isEmpty() ? "" : query.topics().getFirst();
        if (topic.isEmpty() || !access.allowsForTopic(Operation.DESCRIBE, topic))
            return Promise.completed(new Conditions(List.of(), events));
        var all = ofTopic(context.image(), topic, access);
        var parts = shards.collect(context.shard(), owner -> ofPartitions(owner, topic), List::<WriteObstacle>of);
        return parts.map(lists -> {
            lists.forEach(all::addAll);
            return new Conditions(all, events);
        });
    }

    private List<WriteObstacle> ofTopic(ClusterImage image, String name, Access access) {
        var found = new ArrayList<WriteObstacle>();
        if (image.view(name).isPresent()) found.add(everywhere(WriteObstacle.Kind.VIEW, "", 0));
        var topic = image.topic(name).orElse(null);
        if (topic == null) return found;
        if (TopicNameRules.isInternal(name)) found.add(everywhere(WriteObstacle.Kind.INTERNAL, "", 0));
        for (var prefix : image.accessControl().exceededDiskQuotas().of(name))
            found.add(everywhere(
                    WriteObstacle.Kind.DISK_QUOTA,
                    prefix,
                    DiskQuota.limit(image.accessControl().quotas(), prefix)));
        var mirror = image.links().mirror(topic.id());
        if (mirror != null && !mirror.state().isDetached()) {
            var link = image.links().find(mirror.link());
            var linkName = access.allowsInCluster(Operation.DESCRIBE)
                    ? link.map(Link::name).orElse("")
                    : "";
            if (link.filter(each -> each.mode() == Link.Mode.FORWARDING).isEmpty()
                    || !mirror.state().isCopying()) found.add(everywhere(WriteObstacle.Kind.MIRROR, linkName, 0));
        } else if (image.links().exports(topic.id()).stream().anyMatch(Export::isFenced)) {
            found.add(everywhere(WriteObstacle.Kind.MOVED, "", 0));
        }
        return found;
    }

    private WriteObstacle everywhere(WriteObstacle.Kind kind, String name, long limit) {
        return new WriteObstacle(WriteObstacle.ALL_PARTITIONS, nodeId, kind, name, limit);
    }

    private List<WriteObstacle> ofPartitions(Shard shard, String topic) {
        var found = new ArrayList<WriteObstacle>();
        for (var id : shards.partitionsOf(shard, topic)) {
            var state = shard.image().partition(id).orElseThrow();
            if (state.leader() != nodeId) continue;
            int needed = MinInSyncReplicas.of(shard.image(), topic, state);
            if (state.inSync().size() < needed)
                found.add(new WriteObstacle(id.index(), nodeId, WriteObstacle.Kind.TOO_FEW_REPLICAS, "", needed));
            var partition = shard.replica(id.topicId(), id.index());
            if (partition == null) continue;
            if (partition instanceof Partition open && open.isOffline())
                found.add(new WriteObstacle(id.index(), nodeId, WriteObstacle.Kind.DISK_FAILED, "", 0));
            else if (!partition.takesRecords())
                found.add(new WriteObstacle(id.index(), nodeId, WriteObstacle.Kind.DISK_FULL, "", 0));
        }
        return found;
    }
}
