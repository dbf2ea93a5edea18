package io.millrace.queue.retention;

import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.model.retention.GroupPosition;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import io.millrace.wire.PrivateTag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.utils.Utils;

/// How far the groups of a node have consumed topics, as a tagged field of ListGroups. Only other nodes request
/// it. A node of an older release ignores it, and its response has no such field.
final class GroupPositionsField {

    private GroupPositionsField() {}

    static ListGroupsRequestData newRequest(List<PositionQuery> queries) {
        var out = new KafkaFieldWriter().arrayLength(queries.size());
        for (var query : queries) {
            var topic = query.topic();
            out.compactString(topic.topic())
                    .uuid(topic.topicId())
                    .compactString(query.group())
                    .arrayLength(topic.partitions().size());
            for (int partition : topic.partitions()) out.varint(partition);
        }
        return PrivateTag.GROUP_POSITIONS.add(Utils.toArray(out.toBuffer()), new ListGroupsRequestData());
    }

    static boolean isRequested(ListGroupsRequestData request) {
        return PrivateTag.GROUP_POSITIONS.isIn(request);
    }

    /// @throws IllegalArgumentException when the field is missing or invalid
    static List<PositionQuery> readQueries(ListGroupsRequestData request) {
        var in = PrivateTag.GROUP_POSITIONS
                .find(request)
                .map(KafkaFieldReader::new)
                .orElseThrow(() -> new IllegalArgumentException("the request has no queries"));
        var queries = new ArrayList<PositionQuery>();
        for (int left = in.arrayLength(true); left > 0; left--) {
            var topic = in.string(true);
            var topicId = in.uuid();
            var group = in.stringOrNull(true);
            var partitions = new ArrayList<Integer>();
            for (int more = in.arrayLength(true); more > 0; more--) partitions.add(in.varint());
            queries.add(new PositionQuery(new TopicPartitions(topic, topicId, partitions), group));
        }
        return queries;
    }

    static ListGroupsResponseData newResponse(GroupPositions positions) {
        var out = new KafkaFieldWriter().arrayLength(positions.coordinators().size());
        for (int coordinator : positions.coordinators()) out.varint(coordinator);
        out.arrayLength(positions.slowest().size());
        for (var slowest : positions.slowest()) {
            out.arrayLength(slowest.size());
            slowest.forEach((partition, position) ->
                    out.varint(partition).compactString(position.group()).int64(position.offset()));
        }
        return PrivateTag.GROUP_POSITIONS.add(Utils.toArray(out.toBuffer()), new ListGroupsResponseData());
    }

    /// Empty if the node has refused the request, or does not know the field.
    ///
    /// @throws IllegalArgumentException when the field is invalid
    static Optional<GroupPositions> read(ListGroupsResponseData response) {
        return PrivateTag.GROUP_POSITIONS
                .find(response)
                .map(KafkaFieldReader::new)
                .map(in -> {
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
}
