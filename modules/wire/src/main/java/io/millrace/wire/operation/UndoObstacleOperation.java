package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks for which of some topics a deletion could not be undone now, although the object store is meant to keep a
/// history of them. The node tries the store. It leaves out the topics that the user may not delete.
public final class UndoObstacleOperation
        extends PrivateOperation<
                List<String>, UndoObstacleOperation.Obstacle, DescribeClusterRequestData, DescribeClusterResponseData> {

    public static final UndoObstacleOperation UNDO_OBSTACLE = new UndoObstacleOperation();

    /// A question about more topics is refused.
    private static final int MAX_TOPICS = 100_000;

    /// @param reason what is wrong with the store, or with a partition
    public record Obstacle(List<String> topics, String reason) {

        public static final Obstacle NONE = new Obstacle(List.of(), "");
    }

    private UndoObstacleOperation() {
        super(ApiKeys.DESCRIBE_CLUSTER, PrivateTag.UNDO_OBSTACLE);
    }

    @Override
    public DescribeClusterRequestData request(List<String> topics) {
        return tag().add(String.join(",", topics).getBytes(UTF_8), new DescribeClusterRequestData());
    }

    @Override
    public List<String> readRequest(DescribeClusterRequestData request, DecodedSize size) {
        var topics = names(UTF_8.decode(contents(request)).toString());
        size.addList(topics.size());
        if (!topics.stream().allMatch(Topic::isValid))
            throw new IllegalArgumentException("it needs at most %d names of topics".formatted(MAX_TOPICS));
        return topics;
    }

    @Override
    public DescribeClusterResponseData response(DescribeClusterRequestData request, Obstacle obstacle) {
        var text = String.join(",", obstacle.topics()) + " " + obstacle.reason();
        return tag().add(text.getBytes(UTF_8), new DescribeClusterResponseData());
    }

    @Override
    public Optional<Obstacle> readResponse(DescribeClusterResponseData response) {
        return tag().findText(response)
                .map(text -> text.split(" ", 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> new Obstacle(names(parts[0]), parts[1]));
    }

    @Override
    public DescribeClusterResponseData refusal(DescribeClusterRequestData request, Errors code, String reason) {
        return new DescribeClusterResponseData().setErrorCode(code.code()).setErrorMessage(reason);
    }

    /// No name of a topic has a comma or a space.
    private static List<String> names(String text) {
        return Stream.of(text.split(",", MAX_TOPICS))
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
