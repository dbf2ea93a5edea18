package io.millrace.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;

/// Whether groups other than a queue read a topic or its views, as a tagged field of ListGroups. Each node answers for
/// its group coordinators. The answer includes groups that the user may not see, and names none.
public final class OtherReadersField {

    private static final int MIN_BYTES = 2 + 2 * Integer.BYTES;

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

    private OtherReadersField() {}

    /// A topic's name has no space.
    public static ListGroupsRequestData request(Question question) {
        return PrivateTag.OTHER_READERS.add(
                (question.topic() + " " + question.queue()).getBytes(StandardCharsets.UTF_8),
                new ListGroupsRequestData());
    }

    /// Empty for other requests.
    public static Optional<Question> question(ListGroupsRequestData request) {
        return PrivateTag.OTHER_READERS
                .findText(request)
                .map(text -> text.split(" ", 2))
                .filter(names -> names.length == 2)
                .map(names -> new Question(names[0], names[1]));
    }

    public static ListGroupsResponseData response(Answer answer) {
        var content = ByteBuffer.allocate(MIN_BYTES + 1)
                .put((byte) (answer.hasConsumerGroups() ? 1 : 0))
                .put((byte) (answer.hasQueues() ? 1 : 0))
                .putInt(answer.answered())
                .putInt(answer.coordinators())
                .put((byte) (answer.mayHaveConsumers() ? 1 : 0));
        return PrivateTag.OTHER_READERS.add(content.array(), new ListGroupsResponseData());
    }

    /// Empty if the user may not describe both topic and queue, or the node does not know the field.
    public static Optional<Answer> answer(ListGroupsResponseData response) {
        return PrivateTag.OTHER_READERS
                .find(response, MIN_BYTES)
                .map(in -> new Answer(
                        in.get() != 0,
                        in.get() != 0,
                        in.limit() == MIN_BYTES || in.get(MIN_BYTES) != 0,
                        in.getInt(),
                        in.getInt()));
    }
}
