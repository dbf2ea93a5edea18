package io.millrace.client.activity;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Asks all nodes that are up, one after the other. An instance serves one command or request: it does not wait
/// again for a node that has not responded.
public final class NodeSurvey {

    /// For one request to one node.
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final RequestSender kafka;
    private final List<Integer> nodes;
    private final MetadataResponseData metadata;
    private final Set<Integer> silentNodes = new TreeSet<>();
    private final Set<Integer> olderNodes = new TreeSet<>();

    public NodeSurvey(RequestSender kafka) throws IOException, InterruptedException {
        this.kafka = kafka;
        var request = PrivateTag.WITH_CONTROLLERS.add(new MetadataRequestData().setTopics(List.of()));
        metadata = kafka.send(Call.of(request), TIMEOUT);
        nodes = metadata.brokers().stream()
                .map(broker -> broker.nodeId())
                .sorted()
                .toList();
    }

    /// The answers of the nodes that respond and know the question.
    public <Q, A> List<A> askAll(
            PrivateOperation<Q, A, DescribeClusterRequestData, DescribeClusterResponseData> operation, Q query)
            throws IOException, InterruptedException {
        var request = operation.request(query);
        var answers = new ArrayList<A>();
        for (int node : nodes) {
            var response = ask(node, _ -> kafka.send(node, Call.of(request).withVersion(0), TIMEOUT))
                    .orElse(null);
            if (response == null) continue;
            var code = Errors.forCode(response.errorCode());
            if (code != Errors.NONE)
                throw ClientException.refused(code, Optional.ofNullable(response.errorMessage()), "node " + node);
            var answer = operation.readResponse(response);
            answer.ifPresent(answers::add);
            // a release without READERS may still report all its clients
            if (answer.isEmpty() && operation.tag() != PrivateTag.READERS) olderNodes.add(node);
        }
        return answers;
    }

    /// Empty if the node does not respond.
    public <R> Optional<R> ask(int node, NodeRequests.Request<R> request) throws IOException, InterruptedException {
        if (silentNodes.contains(node)) return Optional.empty();
        try {
            return Optional.of(request.send(node));
        } catch (UnansweredException _) {
            silentNodes.add(node);
            return Optional.empty();
        }
    }

    /// The nodes that are up.
    public List<Integer> nodes() {
        return nodes;
    }

    /// One sentence for each node whose answers are missing so far.
    public List<String> gaps() {
        return Stream.concat(
                        silentNodes.stream().map(this::describeSilence),
                        olderNodes.stream()
                                .map(
                                        "Node %d runs an older release, which does not report what it has seen."
                                                ::formatted))
                .toList();
    }

    /// A client inside a node does not use the advertised addresses.
    private String describeSilence(int id) {
        var node = metadata.brokers().find(id);
        var where = node == null || kafka.localImage().isPresent()
                ? ""
                : " at its advertised address %s:%d".formatted(node.host(), node.port());
        return "Node %d does not respond%s, so what it knows is missing.".formatted(id, where);
    }
}
