package io.millrace.broker.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.Node;
import io.millrace.model.NodeRoles;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.ClientEndpoint;
import io.millrace.request.ReachableNodes;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBrokerCollection;
import org.apache.kafka.common.protocol.Errors;

/// DescribeCluster, versions 0 to 2: the cluster id and the brokers.
public final class DescribeClusterHandler
        implements ApiHandler<DescribeClusterRequestData, DescribeClusterResponseData> {

    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;
    private static final int FIRST_VERSION_WITH_CONTROLLERS = 1;

    @Override
    public Promise<DescribeClusterResponseData> handle(RequestContext context, DescribeClusterRequestData request) {
        if (context.version() >= FIRST_VERSION_WITH_CONTROLLERS && request.endpointType() != BROKERS) {
            // Clients have no direct access to controllers. Kafka's brokers return the same errors.
            var code = request.endpointType() == CONTROLLERS
                    ? Errors.MISMATCHED_ENDPOINT_TYPE
                    : Errors.UNSUPPORTED_ENDPOINT_TYPE;
            return Promise.completed(new DescribeClusterResponseData()
                    .setErrorCode(context.countError(code).code())
                    .setErrorMessage(code.message()));
        }
        var brokers = new DescribeClusterBrokerCollection();
        boolean withControllers = PrivateTag.WITH_CONTROLLERS.isIn(request);
        for (var node :
                withControllers ? context.image().nodes() : context.image().brokers()) {
            if (node.isFenced() && !request.includeFencedBrokers()) continue;
            var endpoint = ClientEndpoint.of(context, node);
            // a lost controller must be found to be removed, even if it had other listeners than the brokers
            if (endpoint.isEmpty() && node.isFenced() && !node.roles().isBroker())
                endpoint = node.endpoints().stream().findFirst();
            if (endpoint.isEmpty()) continue;
            var broker = new DescribeClusterBroker()
                    .setBrokerId(node.id())
                    .setHost(endpoint.get().host())
                    .setPort(endpoint.get().port())
                    .setRack(node.rack().isEmpty() ? null : node.rack())
                    .setIsFenced(node.isFenced());
            if (withControllers) addPrivateTags(context, node, broker);
            brokers.add(broker);
        }
        boolean mayDelete =
                PrivateTag.CLUSTER_DELETE.isIn(request) && context.access().allowsInCluster(Operation.DELETE);
        return Promise.completed(new DescribeClusterResponseData()
                .setClusterId(context.image().clusterId())
                .setControllerId(ReachableNodes.of(context).controller())
                .setBrokers(brokers)
                .setClusterAuthorizedOperations(
                        request.includeClusterAuthorizedOperations()
                                ? AuthorizedOperations.ofCluster(context)
                                        | (mayDelete ? 1 << Operation.DELETE.code() : 0)
                                : AuthorizedOperations.NOT_REQUESTED));
    }

    /// The evidence has only node ids and times, so it needs no permission, like the list of nodes.
    private static void addPrivateTags(RequestContext context, Node node, DescribeClusterBroker broker) {
        if (node.roles() != NodeRoles.COMBINED)
            PrivateTag.ONLY_ROLE.add(node.roles().toString().getBytes(UTF_8), broker);
        if (node.isDemoted()) PrivateTag.DEMOTION.add(node.demotion().evidence().getBytes(UTF_8), broker);
        context.shard()
                .clockSkew(node.id())
                .ifPresent(skew -> PrivateTag.CLOCK_SKEW.add(skew.evidence().getBytes(UTF_8), broker));
        if (node.id() == context.shard().nodeId() && context.shard().isCutOff()) PrivateTag.CUT_OFF.add(broker);
    }
}
