package io.millrace.broker.fetch;

import io.millrace.broker.fetch.FetchSession.Position;
import io.millrace.broker.fetch.WaitingFetch.Outcome;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.Operation;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.Access;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Which partitions of one fetch the client may read. It is decided when the fetch starts, and again if the
/// rights have changed when it ends, because the client may lose a right while it waits for records.
final class ReadRights {

    private final RequestContext context;

    /// The metadata when the fetch started.
    private final ClusterImage image;

    private final List<Position> allowed;
    private final List<Position> refused;

    ReadRights(RequestContext context, List<Position> positions) {
        this.context = context;
        this.image = context.image();
        if (context.access().equals(Access.UNLIMITED)) {
            allowed = positions;
            refused = List.of();
            return;
        }
        allowed = new ArrayList<>(positions.size());
        refused = new ArrayList<>();
        for (var position : positions) (isAllowed(position) ? allowed : refused).add(position);
    }

    /// The partitions to read.
    List<Position> allowed() {
        return allowed;
    }

    /// The outcomes for the response, with an error for each partition that the client may not read.
    List<Outcome> apply(List<Outcome> outcomes) {
        if (context.access().equals(Access.UNLIMITED)) return outcomes;
        var all = new ArrayList<Outcome>(outcomes.size() + refused.size());
        boolean isUnchanged = context.image().hasSameRights(image);
        for (var outcome : outcomes)
            all.add(isUnchanged || isAllowed(outcome.position()) ? outcome : withdraw(outcome));
        for (var position : refused) all.add(refusal(position));
        return all;
    }

    /// The handler answers for topics that do not exist.
    private boolean isAllowed(Position position) {
        var key = position.key();
        if (context.version() < FetchHandler.FIRST_VERSION_WITH_TOPIC_IDS) return isAllowed(key.topic());
        var topic = context.image().readableTopic(key.topicId());
        return topic.isEmpty() || isAllowed(topic.get().name());
    }

    private boolean isAllowed(String topic) {
        return context.access().allowsForTopic(Operation.READ, topic);
    }

    private static Outcome withdraw(Outcome outcome) {
        outcome.release();
        return refusal(outcome.position());
    }

    private static Outcome refusal(Position position) {
        return new Outcome(
                position, new ReadResult.Refused(Errors.TOPIC_AUTHORIZATION_FAILED, -1, -1), NearestReplica.NONE, null);
    }
}
