package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand.ListAll;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Listed;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.ListedCoordinatorsField;
import io.millrace.wire.PrivateTag;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/// ListGroups, versions 0 to 5: the groups that this node coordinates.
public final class ListGroupsHandler implements ApiHandler<ListGroupsRequestData, ListGroupsResponseData> {

    private final GroupCommandRouter groups;

    public ListGroupsHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<ListGroupsResponseData> handle(RequestContext context, ListGroupsRequestData request) {
        var states = new HashSet<>(request.statesFilter());
        var types = new HashSet<>(request.typesFilter());
        var access = context.access();
        var topic = PrivateTag.READERS_OF
                .findText(request)
                .filter(name -> access.allowsForTopic(Operation.DESCRIBE, name))
                .orElse("");
        return groups.submitToAll(context.shard(), token -> new ListAll(token, states, types, topic))
                .flatMap(results -> context.awaitListing(count(results.values()))
                        .map(isReserved -> {
                            if (!isReserved)
                                return response(context, List.of(new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
                            var response = response(context, results.values());
                            // the right to describe the cluster shows the names of groups, but not what they read
                            if (!topic.isEmpty())
                                response.groups()
                                        .removeIf(group -> !access.allowsForGroup(Operation.DESCRIBE, group.groupId()));
                            return PrivateTag.LISTED_COORDINATORS.isIn(request)
                                    ? withCoordinators(context, results, response)
                                    : response;
                        }));
    }

    private static long count(Collection<GroupResponse> results) {
        return results.stream()
                .mapToLong(result ->
                        result instanceof Listed listed ? listed.groups().size() : 0)
                .sum();
    }

    private static ListGroupsResponseData withCoordinators(
            RequestContext context, Map<Integer, GroupResponse> results, ListGroupsResponseData response) {
        int partitions = context.image()
                .topic(TopicNameRules.CONSUMER_OFFSETS)
                .map(offsets -> offsets.partitions().size())
                .orElse(0);
        var listed = new BitSet();
        results.forEach((partition, result) -> listed.set(partition, result instanceof Listed));
        return ListedCoordinatorsField.with(partitions, listed, response);
    }

    private static ListGroupsResponseData response(RequestContext context, Collection<GroupResponse> results) {
        var response = new ListGroupsResponseData();
        for (var result : results) {
            switch (result) {
                case Listed listed ->
                    listed.groups().forEach(group -> response.groups().add(listed(group)));
                // Another node may list these groups by now. A ListedCoordinatorsField shows whether one does.
                case Refused refused
                when GroupErrorMapping.toClientError(refused.code()) == Errors.NOT_COORDINATOR -> {}
                case Refused refused -> {
                    return new ListGroupsResponseData()
                            .setErrorCode(GroupErrorMapping.toClientCode(context, refused.code()));
                }
                default -> throw GroupErrorMapping.unexpectedResponse(result);
            }
        }
        return response;
    }

    private static ListedGroup listed(GroupResponse.ListedGroup group) {
        return new ListedGroup()
                .setGroupId(group.group())
                .setProtocolType(group.protocolType())
                .setGroupState(group.state())
                .setGroupType(group.type());
    }
}
