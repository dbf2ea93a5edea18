package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks whether groups other than a queue read a topic or its views. Each node answers for its group coordinators.
/// The answer includes groups that the user may not see, and names none. The response has no answer unless the
/// user may describe both the topic and the queue.
public final class OtherReadersOperation
        extends PrivateOperation<
                OtherReadersOperation.Question,
                OtherReadersOperation.Answer,
                ListGroupsRequestData,
                ListGroupsResponseData> {

    public static final OtherReadersOperation OTHER_READERS = new OtherReadersOperation();

    private static final int MIN_BYTES = 2 + 2 * Integer.BYTES;

    /// Enough for two of the longest strings that Kafka's requests can have. A larger question is refused before
    /// it is decoded, because a request keeps its question while it waits in a queue.
    private static final int MAX_QUESTION_BYTES = 64 << 10;

    /// @param queue empty if every group counts
    public record Question(String topic, String queue) {}

    /// @param hasConsumerGroups whether another group has offsets
    /// @param mayHaveConsumers false only if certainly no consumer has fetched, and no other group subscribes.
    ///     An older node does not send it, which counts as true
    /// @param answered     how many coordinators the answer is from
    /// @param coordinators how many the cluster has
    public record Answer(
            boolean hasConsumerGroups, boolean hasQueues, boolean mayHaveConsumers, int answered, int coordinators) {

        public Answer plus(Answer other) {
            return new Answer(
                    hasConsumerGroups || other.hasConsumerGroups,
                    hasQueues || other.hasQueues,
                    mayHaveConsumers || other.mayHaveConsumers,
                    answered + other.answered,
                    Math.max(coordinators, other.coordinators));
        }
    }

    private OtherReadersOperation() {
        super(ApiKeys.LIST_GROUPS, PrivateTag.OTHER_READERS);
    }

    @Override
    public ListGroupsRequestData request(Question question) {
        // a topic's name has no space
        return tag().add((question.topic() + " " + question.queue()).getBytes(UTF_8), new ListGroupsRequestData());
    }

    @Override
    public Question readRequest(ListGroupsRequestData request, DecodedSize size) {
        var contents = contents(request);
        if (contents.remaining() > MAX_QUESTION_BYTES)
            throw new IllegalArgumentException("the names in the question are too long");
        var names = UTF_8.decode(contents).toString().split(" ", 2);
        if (names.length != 2) throw new IllegalArgumentException("the question must name a topic and a queue");
        return new Question(names[0], names[1]);
    }

    @Override
    public ListGroupsResponseData response(ListGroupsRequestData request, Answer answer) {
        var content = ByteBuffer.allocate(MIN_BYTES + 1)
                .put((byte) (answer.hasConsumerGroups() ? 1 : 0))
                .put((byte) (answer.hasQueues() ? 1 : 0))
                .putInt(answer.answered())
                .putInt(answer.coordinators())
                .put((byte) (answer.mayHaveConsumers() ? 1 : 0));
        return tag().add(content.array(), new ListGroupsResponseData());
    }

    @Override
    public Optional<Answer> readResponse(ListGroupsResponseData response) {
        return tag().find(response, MIN_BYTES)
                .map(in -> new Answer(
                        in.get() != 0,
                        in.get() != 0,
                        in.limit() == MIN_BYTES || in.get(MIN_BYTES) != 0,
                        in.getInt(),
                        in.getInt()));
    }

    @Override
    public ListGroupsResponseData refusal(ListGroupsRequestData request, Errors code, String reason) {
        return new ListGroupsResponseData().setErrorCode(code.code());
    }
}
