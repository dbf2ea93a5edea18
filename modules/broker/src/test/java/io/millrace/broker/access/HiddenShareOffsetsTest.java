package io.millrace.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.request.AccessDecisions;
import io.millrace.request.ApiHandler;
import io.millrace.request.TestRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A client sees only the offsets that it may describe: those of group `billing` in `orders`.
class HiddenShareOffsetsTest {

    /// By group, and by group and topic.
    private static Map<String, Errors> describe(@Nullable List<String> topics) {
        var acls = List.<MetadataRecord>of(acl(1, ResourceType.TOPIC, "orders"), acl(2, ResourceType.GROUP, "billing"));
        var context =
                TestRequests.of(1, TestRequests.shard(TestRequests.cluster().after(acls, 2)));
        context.limitAccess(
                new AccessDecisions(AccessPolicy.enforcing(new AccessRules(Set.of(), false)), context::image));
        var request = new DescribeShareGroupOffsetsRequestData().setGroups(new ArrayList<>());
        for (var group : List.of("billing", "shipping"))
            request.groups()
                    .add(new DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(group)
                            .setTopics(topics == null ? null : requested(topics)));
        var response = new ShareOffsetsDescriptionCheck()
                .handle(context, request, handler())
                .value();
        var codes = new TreeMap<String, Errors>();
        for (var group : response.groups()) {
            codes.put(group.groupId(), Errors.forCode(group.errorCode()));
            for (var topic : group.topics()) {
                var partitions = topic.partitions();
                codes.put(
                        group.groupId() + " " + topic.topicName(),
                        partitions.isEmpty()
                                ? Errors.NONE
                                : Errors.forCode(partitions.getFirst().errorCode()));
            }
        }
        return codes;
    }

    private static AclAdded acl(int id, ResourceType type, String name) {
        return new AclAdded(
                new Uuid(9, id),
                new Acl(ResourcePattern.of(type, name), Acl.ANYONE, Acl.ANY_HOST, Operation.READ, Permission.ALLOW));
    }

    private static List<DescribeShareGroupOffsetsRequestTopic> requested(List<String> names) {
        var topics = new ArrayList<DescribeShareGroupOffsetsRequestTopic>();
        for (var name : names)
            topics.add(new DescribeShareGroupOffsetsRequestTopic()
                    .setTopicName(name)
                    .setPartitions(List.of(0)));
        return topics;
    }

    /// Answers with the requested topics, or with these two if all are requested.
    private static ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> handler() {
        return (_, request) -> {
            var response = new DescribeShareGroupOffsetsResponseData();
            for (var group : request.groups()) {
                var topics = group.topics() == null ? requested(List.of("orders", "bills")) : group.topics();
                response.groups()
                        .add(new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setTopics(topics.stream()
                                        .map(topic -> new DescribeShareGroupOffsetsResponseTopic()
                                                .setTopicName(topic.topicName()))
                                        .toList()));
            }
            return Promise.completed(response);
        };
    }

    @Test
    void otherTopicsAndGroupsAreRefused() {
        assertEquals(
                Map.of(
                        "billing", Errors.NONE,
                        "billing orders", Errors.NONE,
                        "billing bills", Errors.TOPIC_AUTHORIZATION_FAILED,
                        "shipping", Errors.GROUP_AUTHORIZATION_FAILED),
                describe(List.of("orders", "bills")));
    }

    @Test
    void allTopicsOfAGroupAreTheVisibleOnes() {
        assertEquals(
                Map.of(
                        "billing", Errors.NONE,
                        "billing orders", Errors.NONE,
                        "shipping", Errors.GROUP_AUTHORIZATION_FAILED),
                describe(null));
    }
}
