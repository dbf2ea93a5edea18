package io.millrace.cli.query;

import io.millrace.cli.command.NodeRequest;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.BuildInfoField;
import io.millrace.wire.LogDirStatusField;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.jspecify.annotations.Nullable;

/// Asks nodes for their log directories, whether they can write to them, and which build they run.
///
/// Each node is asked over a connection of its own: a node whose disk has failed is fenced, and Kafka's Admin
/// client does not connect to fenced nodes.
final class DiskQuery {

    private static final int TIMEOUT_MS = 2_000;

    /// The first version whose response can say why a disk has failed.
    private static final short VERSION = 4;

    /// A response has the status of a few directories.
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /// What a node says.
    ///
    /// @param build null if it does not respond, or if the user may not describe the cluster
    record Answer(List<LogDir> logDirs, @Nullable BuildInfo build) {

        static final Answer NONE = new Answer(List.of(), null);
    }

    private DiskQuery() {}

    /// The answer of each node, by node id.
    static Map<Integer, Answer> askAll(Admin admin, Collection<Node> nodes) {
        var answers = new HashMap<Integer, CompletableFuture<Answer>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var node : nodes)
                answers.put(node.id(), CompletableFuture.supplyAsync(() -> askIfPossible(admin, node), threads));
        }
        var results = new HashMap<Integer, Answer>();
        answers.forEach((id, answer) -> results.put(id, answer.join()));
        return results;
    }

    /// Nothing is known of the disk of a node that does not respond. That it is down shows in its state.
    private static Answer askIfPossible(Admin admin, Node node) {
        try {
            return ask(admin, node);
        } catch (IOException | ApiException _) {
            return Answer.NONE;
        }
    }

    private static Answer ask(Admin admin, Node node) throws IOException {
        var request = new DescribeLogDirsRequest.Builder(
                        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection()))
                .build(VERSION);
        var response = (DescribeLogDirsResponse) NodeRequest.send(admin, node, request, TIMEOUT_MS, MAX_RESPONSE_BYTES);
        var logDirs = response.data().results().stream()
                .map(dir -> new LogDir(dir.logDir(), dir.totalBytes(), dir.usableBytes(), LogDirStatusField.read(dir)))
                .toList();
        return new Answer(logDirs, BuildInfoField.read(response.data()).orElse(null));
    }
}
