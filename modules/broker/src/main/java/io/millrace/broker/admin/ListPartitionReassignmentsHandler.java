package io.millrace.broker.admin;

import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;

/// ListPartitionReassignments, version 0: the partitions whose replicas are being reassigned, of all topics or
/// among the requested ones.
public final class ListPartitionReassignmentsHandler
        implements ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {

    @Override
    public Promise<ListPartitionReassignmentsResponseData> handle(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        var topics = new ArrayList<OngoingTopicReassignment>();
        if (request.topics() == null) {
            for (var topic : context.image().topics()) addOngoing(topic, _ -> true, topics);
        } else {
            for (var requested : request.topics())
                context.image()
                        .topic(requested.name())
                        .ifPresent(topic -> addOngoing(topic, requested.partitionIndexes()::contains, topics));
        }
        return Promise.completed(new ListPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setTopics(topics));
    }

    /// Topics without a reassignment are left out.
    private static void addOngoing(Topic topic, IntPredicate isRequested, List<OngoingTopicReassignment> topics) {
        var ongoing = new ArrayList<OngoingPartitionReassignment>();
        for (int i = 0; i < topic.partitions().size(); i++) {
            var state = topic.partitions().get(i);
            if (!state.isReassigning() || !isRequested.test(i)) continue;
            ongoing.add(new OngoingPartitionReassignment()
                    .setPartitionIndex(i)
                    .setReplicas(state.replicas())
                    .setAddingReplicas(state.adding())
                    .setRemovingReplicas(state.removing()));
        }
        if (!ongoing.isEmpty())
            topics.add(new OngoingTopicReassignment().setName(topic.name()).setPartitions(ongoing));
    }
}
