package io.millrace.client;

import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the same request to several nodes at the same time.
public final class NodeRequests {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRequests.class);

    /// How long to wait for a node that may be down. The others have answered by then.
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// After this time, the command line asks the next node.
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(10);

    private NodeRequests() {}

    @FunctionalInterface
    public interface Request<R> {
        R send(int node) throws IOException, InterruptedException;
    }

    /// The ids of the brokers that clients can ask.
    public static List<Integer> unfencedNodes(RequestSender kafka) throws IOException, InterruptedException {
        return nodes(kafka, new MetadataRequestData());
    }

    /// The same with the dedicated controllers.
    public static List<Integer> unfencedWithControllers(RequestSender kafka) throws IOException, InterruptedException {
        return nodes(kafka, PrivateTag.WITH_CONTROLLERS.add(new MetadataRequestData()));
    }

    private static List<Integer> nodes(RequestSender kafka, MetadataRequestData request)
            throws IOException, InterruptedException {
        return kafka.send(Call.of(request.setTopics(List.of())), METADATA_TIMEOUT).brokers().stream()
                .map(MetadataResponseBroker::nodeId)
                .sorted()
                .toList();
    }

    /// The responses by node. Nodes that do not respond are left out.
    public static <R> Map<Integer, R> sendToAll(Collection<Integer> nodes, Request<R> request)
            throws InterruptedException {
        var pending = new TreeMap<Integer, Future<R>>();
        var responses = new TreeMap<Integer, R>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int node : nodes) pending.put(node, threads.submit(() -> request.send(node)));
            for (var each : pending.entrySet()) {
                try {
                    responses.put(each.getKey(), each.getValue().get());
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof RuntimeException unchecked) throw unchecked;
                    if (!(e.getCause() instanceof IOException)) throw new IllegalStateException(e.getCause());
                    LOG.debug("node {} does not respond", each.getKey(), e.getCause());
                }
            }
        }
        return responses;
    }
}
