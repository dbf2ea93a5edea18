package io.millrace.queue.retention;

import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.retention.GroupPosition;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// Asks another node how far its groups have consumed topics.
public final class GroupPositionsOperation
        extends PrivateOperation<
                GroupPositionsOperation.Question, GroupPositions, ListGroupsRequestData, ListGroupsResponseData> {

    public static final GroupPositionsOperation GROUP_POSITIONS = new GroupPositionsOperation();

    /// @param skipsHidden whether the positions in views may be after the hidden records that follow them
    public record Question(List<PositionQuery> queries, boolean skipsHidden) {}

    private GroupPositionsOperation() {
        super(ApiKeys.LIST_GROUPS, PrivateTag.GROUP_POSITIONS);
    }

    @Override
    public ListGroupsRequestData request(Question question) {
        var out = new KafkaFieldWriter().arrayLength(question.queries().size());
        for (var query : question.queries()) {
            var topic = query.topic();
            out.compactString(topic.topic())
                    .uuid(topic.topicId())
                    .compactString(query.group())
                    .arrayLength(topic.partitions().size());
            for (int partition : topic.partitions()) out.varint(partition);
        }
        var request = tag().add(Utils.toArray(out.toBuffer()), new ListGroupsRequestData());
        return question.skipsHidden() ? PrivateTag.SKIPS_HIDDEN.add(request) : request;
    }

    @Override
    public Question readRequest(ListGroupsRequestData request, DecodedSize size) {
        var in = new KafkaFieldReader(contents(request), size);
        var queries = new ArrayList<PositionQuery>();
        for (int left = in.arrayLength(true); left > 0; left--) {
            var topic = in.string(true);
            var topicId = in.uuid();
            var group = in.stringOrNull(true);
            var partitions = new ArrayList<Integer>();
            for (int more = in.arrayLength(true); more > 0; more--) partitions.add(in.varint());
            queries.add(new PositionQuery(new TopicPartitions(topic, topicId, partitions), group));
        }
        return new Question(queries, PrivateTag.SKIPS_HIDDEN.isIn(request));
    }

    @Override
    public ListGroupsResponseData response(ListGroupsRequestData request, GroupPositions positions) {
        var out = new KafkaFieldWriter().arrayLength(positions.coordinators().size());
        for (int coordinator : positions.coordinators()) out.varint(coordinator);
        out.arrayLength(positions.slowest().size());
        for (var slowest : positions.slowest()) {
            out.arrayLength(slowest.size());
            slowest.forEach((partition, position) ->
                    out.varint(partition).compactString(position.group()).int64(position.offset()));
        }
        return tag().add(Utils.toArray(out.toBuffer()), new ListGroupsResponseData());
    }

    @Override
    public Optional<GroupPositions> readResponse(ListGroupsResponseData response) {
        return tag().find(response).map(KafkaFieldReader::new).map(in -> {
            var coordinators = new ArrayList<Integer>();
            for (int left = in.arrayLength(true); left > 0; left--) coordinators.add(in.varint());
            int queries = in.arrayLength(true);
            var positions = GroupPositions.none(queries);
            positions.coordinators().addAll(coordinators);
            for (int query = 0; query < queries; query++)
                for (int left = in.arrayLength(true); left > 0; left--)
                    positions.add(query, in.varint(), new GroupPosition(in.string(true), in.int64()));
            return positions;
        });
    }

    @Override
    public ListGroupsResponseData refusal(ListGroupsRequestData request, Errors code, String reason) {
        return new ListGroupsResponseData().setErrorCode(code.code());
    }
}
