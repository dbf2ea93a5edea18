package io.millrace.broker.admin;

import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.access.Operation;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ReachableNodes;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import io.millrace.wire.Partitioner;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.ReplicaCounts;
import io.millrace.wire.SplitsField;
import io.millrace.wire.TopicOverviewField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBrokerCollection;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/// Builds the Metadata response from the image that the event loop has in this iteration.
final class MetadataResponseBuilder {

    private static final int FIRST_VERSION_WITH_LISTENER_NOT_FOUND = 6;
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;

    private final RequestContext context;
    private final MetadataRequestData request;
    private final ReachableNodes reachableNodes;

    MetadataResponseBuilder(RequestContext context, MetadataRequestData request) {
        this.context = context;
        this.request = request;
        this.reachableNodes = PrivateTag.WITH_CONTROLLERS.isIn(request)
                ? ReachableNodes.withControllers(context)
                : ReachableNodes.of(context);
    }

    /// All topics that the client may describe. Removing the others later would take quadratic time.
    MetadataResponseData allTopics() {
        boolean isOverview = TopicOverviewField.isRequested(request);
        var response = response(context.image().readableTopics().stream()
                .filter(this::isVisible)
                .sorted(Comparator.comparing(Topic::name))
                .map(isOverview ? this::overview : this::existingTopic)
                .toList());
        return PrivateTag.REPLICA_COUNTS.isIn(request) ? countReplicas().addTo(response) : response;
    }

    private boolean isVisible(Topic topic) {
        return context.access().allowsForTopic(Operation.DESCRIBE, topic.name());
    }

    private MetadataResponseTopic overview(Topic topic) {
        var partitions = new ArrayList<MetadataResponsePartition>(1);
        for (int i = 0; i < topic.partitions().size(); i++) {
            var state = topic.partitions().get(i);
            if (i == 0
                    || reachableNodes.leader(state) < 0
                    || state.inSync().size() < state.replicas().size()) partitions.add(partition(i, state));
        }
        return TopicOverviewField.withPartitionCount(topic.partitions().size(), withPartitions(topic, partitions));
    }

    private ReplicaCounts countReplicas() {
        var counts = new ReplicaCounts();
        for (var topic : context.image().readableTopics())
            if (isVisible(topic))
                for (var state : topic.partitions()) counts.add(reachableNodes.leader(state), state.replicas());
        return counts;
    }

    /// The topics in the request, each once.
    ///
    /// @param refused the errors of topics that could not be created, by name
    MetadataResponseData requestedTopics(Map<String, Errors> refused) {
        var responses = new ArrayList<MetadataResponseTopic>();
        var names = new HashSet<String>();
        var ids = new HashSet<Uuid>();
        for (var topic : request.topics()) {
            boolean byName = topic.name() != null && !MetadataHandler.isById(topic);
            if (byName ? names.add(topic.name()) : ids.add(topic.topicId())) responses.add(topic(topic, refused));
        }
        return response(responses);
    }

    private MetadataResponseData response(List<MetadataResponseTopic> topics) {
        var brokers = new MetadataResponseBrokerCollection();
        for (var broker : reachableNodes.nodes()) {
            var rack = broker.node().rack();
            brokers.add(new MetadataResponseBroker()
                    .setNodeId(broker.node().id())
                    .setHost(broker.endpoint().host())
                    .setPort(broker.endpoint().port())
                    .setRack(rack.isEmpty() ? null : rack));
        }
        var collection = new MetadataResponseTopicCollection(KeyedLists.capacityFor(topics.size()));
        for (var topic : topics) {
            boolean includeOperations = request.includeTopicAuthorizedOperations() && topic.name() != null;
            collection.mustAdd(topic.setTopicAuthorizedOperations(
                    includeOperations
                            ? AuthorizedOperations.ofTopic(context, topic.name())
                            : AuthorizedOperations.NOT_REQUESTED));
        }
        return new MetadataResponseData()
                .setBrokers(brokers)
                .setClusterId(context.image().clusterId())
                .setControllerId(reachableNodes.controller())
                .setClusterAuthorizedOperations(
                        request.includeClusterAuthorizedOperations()
                                ? AuthorizedOperations.ofCluster(context)
                                : AuthorizedOperations.NOT_REQUESTED)
                .setTopics(collection);
    }

    private MetadataResponseTopic topic(MetadataRequestTopic requested, Map<String, Errors> refused) {
        var name = requested.name();
        if (name == null || MetadataHandler.isById(requested)) return byId(requested.topicId());
        var topic = context.image().readableTopic(name);
        if (topic.isPresent()) return existingTopic(topic.get());
        var error = refused.get(name);
        if (error != null) return unknownTopic(name, error);
        return unknownTopic(
                name,
                AutoTopicCreator.isValidName(name)
                        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                        : Errors.INVALID_TOPIC_EXCEPTION);
    }

    private MetadataResponseTopic byId(Uuid id) {
        var topic = context.image().readableTopic(id);
        if (topic.isPresent()) return existingTopic(topic.get());
        boolean isNoId = context.version() < FIRST_VERSION_WITH_TOPIC_IDS || id.equals(Uuid.ZERO_UUID);
        var code = isNoId ? Errors.INVALID_TOPIC_EXCEPTION : Errors.UNKNOWN_TOPIC_ID;
        return MetadataHandler.topicWithoutName(id)
                .setErrorCode(context.countError(code).code());
    }

    private MetadataResponseTopic unknownTopic(String name, Errors code) {
        return new MetadataResponseTopic()
                .setName(name)
                .setErrorCode(context.countError(code).code());
    }

    private MetadataResponseTopic existingTopic(Topic topic) {
        var partitions =
                new ArrayList<MetadataResponsePartition>(topic.partitions().size());
        for (int i = 0; i < topic.partitions().size(); i++) {
            partitions.add(partition(i, topic.partitions().get(i)));
        }
        var response = withPartitions(topic, partitions);
        if (PrivateTag.COPIED_TOPIC.isIn(request) && context.image().isCopy(topic.id()))
            PrivateTag.COPIED_TOPIC.add(response);
        if (PrivateTag.HONOURED_HEADERS.isIn(request))
            PrivateTag.HONOURED_HEADERS.add(
                    new byte[] {context.image().honouredHeaders(topic.name()).toBits()}, response);
        return PrivateTag.SPLITS.isIn(request) ? splitsOf(topic).addTo(response) : response;
    }

    private SplitsField splitsOf(Topic topic) {
        var policy = context.image().ownPolicy(topic.name());
        boolean isEnforced = policy.enforcesPartitioner();
        var declared = policy.partitioner().flatMap(Partitioner::named);
        return new SplitsField(declared.orElse(isEnforced ? Partitioner.MURMUR2 : null), topic.splits());
    }

    private static MetadataResponseTopic withPartitions(Topic topic, List<MetadataResponsePartition> partitions) {
        return new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(topic.id())
                .setIsInternal(topic.isInternal())
                .setPartitions(partitions);
    }

    private MetadataResponsePartition partition(int index, PartitionState state) {
        return new MetadataResponsePartition()
                .setPartitionIndex(index)
                .setErrorCode(errorCode(state).code())
                .setLeaderId(reachableNodes.leader(state))
                .setLeaderEpoch(state.leaderEpoch())
                .setReplicaNodes(state.replicas())
                .setIsrNodes(state.inSync())
                .setOfflineReplicas(reachableNodes.offlineReplicas(state));
    }

    private Errors errorCode(PartitionState state) {
        var code = reachableNodes.leaderError(state);
        boolean isKnown =
                code != Errors.LISTENER_NOT_FOUND || context.version() >= FIRST_VERSION_WITH_LISTENER_NOT_FOUND;
        return isKnown ? code : Errors.LEADER_NOT_AVAILABLE;
    }
}
