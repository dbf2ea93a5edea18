package io.millrace.broker.admin;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.tolerance.ToleranceCodec;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.QuorumView;
import io.millrace.request.ApiHandler;
import io.millrace.request.ClientEndpoint;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;

/// DescribeQuorum, versions 0 to 2: the leader, voters and observers of the metadata quorum, and the log end
/// offset of each.
///
/// As in Kafka, the response describes a topic `__cluster_metadata` with one partition. Millrace has no such
/// topic: the offsets are indexes of the metadata log.
public final class DescribeQuorumHandler implements ApiHandler<DescribeQuorumRequestData, DescribeQuorumResponseData> {

    private static final int FIRST_VERSION_WITH_NODES = 2;
    private static final long UNKNOWN_TIME = -1;

    private final Function<Loop, Promise<QuorumView>> quorumView;
    private final Clock clock;
    private final ToleranceListing tolerance;

    /// @param quorumView requests the controller's view of the quorum; the promise completes on the given loop
    /// @param threads    for work that grows with the number of partitions
    public DescribeQuorumHandler(Function<Loop, Promise<QuorumView>> quorumView, Clock clock, FileTaskRunner threads) {
        this.quorumView = quorumView;
        this.clock = clock;
        this.tolerance = new ToleranceListing(threads);
    }

    @Override
    public Promise<DescribeQuorumResponseData> handle(RequestContext context, DescribeQuorumRequestData request) {
        if (!isAboutMetadata(request)) return Promise.completed(unknownTopic(context, request));
        return quorumView.apply(context.shard().loop()).flatMap(view -> {
            var response = response(context, view);
            if (!PrivateTag.FAULT_TOLERANCE.isIn(request)) return Promise.completed(response);
            return tolerance.report(context, view).map(report -> {
                report.ifPresent(known -> PrivateTag.FAULT_TOLERANCE.add(ToleranceCodec.encode(known), response));
                return response;
            });
        });
    }

    private static boolean isAboutMetadata(DescribeQuorumRequestData request) {
        if (request.topics().size() != 1) return false;
        var topic = request.topics().getFirst();
        return topic.topicName().equals(TopicNameRules.CLUSTER_METADATA)
                && topic.partitions().size() == 1
                && topic.partitions().getFirst().partitionIndex() == 0;
    }

    private static DescribeQuorumResponseData unknownTopic(RequestContext context, DescribeQuorumRequestData request) {
        var code = context.countError(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        return new DescribeQuorumResponseData()
                .setTopics(request.topics().stream()
                        .map(topic -> new TopicData()
                                .setTopicName(topic.topicName())
                                .setPartitions(topic.partitions().stream()
                                        .map(partition -> new PartitionData()
                                                .setPartitionIndex(partition.partitionIndex())
                                                .setErrorCode(code.code())
                                                .setErrorMessage(code.message()))
                                        .toList()))
                        .toList());
    }

    private DescribeQuorumResponseData response(RequestContext context, QuorumView view) {
        if (view.voters().isEmpty()) {
            // There is no leader at the moment. Clients retry after this error.
            var code = context.countError(Errors.NOT_LEADER_OR_FOLLOWER);
            return new DescribeQuorumResponseData().setErrorCode(code.code()).setErrorMessage(code.message());
        }
        var partition = new PartitionData()
                .setPartitionIndex(0)
                .setLeaderId(view.leader())
                .setLeaderEpoch((int) view.term())
                .setHighWatermark(view.committedIndex())
                .setCurrentVoters(replicas(context, view, view.voters()))
                .setObservers(replicas(context, view, view.observers()));
        var topic =
                new TopicData().setTopicName(TopicNameRules.CLUSTER_METADATA).setPartitions(List.of(partition));
        var response = new DescribeQuorumResponseData().setTopics(List.of(topic));
        return context.version() < FIRST_VERSION_WITH_NODES ? response : response.setNodes(nodes(context, view));
    }

    private List<ReplicaState> replicas(RequestContext context, QuorumView view, List<QuorumView.Member> members) {
        return members.stream().map(member -> replica(context, view, member)).toList();
    }

    private ReplicaState replica(RequestContext context, QuorumView view, QuorumView.Member member) {
        long nowMs = clock.wallMs();
        long lastContactMs = member.contactAgeMs() > nowMs ? UNKNOWN_TIME : nowMs - member.contactAgeMs();
        var state = new ReplicaState()
                .setReplicaId(member.node())
                .setLogEndOffset(member.index())
                .setLastFetchTimestamp(lastContactMs)
                .setLastCaughtUpTimestamp(member.index() >= view.committedIndex() ? lastContactMs : UNKNOWN_TIME);
        var node = context.image().node(member.node());
        if (node.isPresent() && context.version() >= FIRST_VERSION_WITH_NODES) {
            state.setReplicaDirectoryId(node.get().directoryId());
        }
        return state;
    }

    /// The addresses of voters and observers, for the client's listener.
    private static NodeCollection nodes(RequestContext context, QuorumView view) {
        var nodes = new NodeCollection();
        Stream.concat(view.voters().stream(), view.observers().stream()).forEach(member -> {
            var listeners = new ListenerCollection();
            context.image()
                    .node(member.node())
                    .flatMap(node -> ClientEndpoint.of(context, node))
                    .ifPresent(endpoint -> listeners.add(new Listener()
                            .setName(endpoint.listener())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())));
            nodes.add(new Node().setNodeId(member.node()).setListeners(listeners));
        });
        return nodes;
    }
}
