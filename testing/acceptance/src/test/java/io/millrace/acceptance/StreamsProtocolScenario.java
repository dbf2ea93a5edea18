package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The requests of streams groups, one by one.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("protocol")
class StreamsProtocolScenario {

    @Test
    void aMemberGetsTasksOnceAllTopicsExist(BrokerProcess broker) throws IOException {
        var group = TestTopics.uniqueName("app");
        var source = group + "-in";
        try (var rpc = RawConnection.connect(broker);
                var admin = TestTopics.admin(broker)) {
            var member = new RawStreamsMember(rpc, group, source);
            var joined = member.heartbeat();
            assertEquals(1, joined.memberEpoch());
            assertEquals(
                    List.of(5, 1),
                    joined.status().stream()
                            .map(status -> (int) status.statusCode())
                            .toList());
            assertEquals("NotReady", describe(rpc, group).groupState());

            TestTopics.get(admin.createTopics(List.of(new NewTopic(source, 2, (short) 1)))
                    .all());
            var assigned = member.awaitTasks();
            assertEquals(List.of(0, 1), assigned.activeTasks().getFirst().partitions());
            assertEquals("Stable", describe(rpc, group).groupState());
            var changelog = new ConfigResource(ConfigResource.Type.TOPIC, member.changelog());
            var settings = TestTopics.getValue(
                    TestTopics.get(admin.describeConfigs(List.of(changelog)).all()), changelog);
            assertEquals("compact", settings.get("cleanup.policy").value());

            int epoch = assigned.memberEpoch();
            assertEquals(Errors.NONE, code(member, member.request(epoch)));
            assertEquals(Errors.FENCED_MEMBER_EPOCH, code(member, member.request(epoch + 9)));
            assertEquals(
                    Errors.UNKNOWN_MEMBER_ID, code(member, member.request(epoch).setMemberId("other")));
            assertEquals(
                    Errors.GROUP_ID_NOT_FOUND,
                    code(member, member.request(epoch).setGroupId(source)));
            assertEquals(
                    Errors.INVALID_REQUEST, code(member, member.request(epoch).setActiveTasks(List.of())));
            assertEquals(Errors.INVALID_REQUEST, code(member, new RawStreamsMember(rpc, group, "other").request(0)));
            for (var topic : List.of("__consumer_offsets", "no name"))
                assertEquals(
                        Errors.STREAMS_INVALID_TOPOLOGY,
                        code(member, new RawStreamsMember(rpc, group, topic).request(0)));
            assertEquals(Errors.NONE, code(member, member.request(-1)));
            assertEquals("Empty", describe(rpc, group).groupState());
        }
    }

    /// Members are in epoch 1 only while the first assignment waits for more members.
    @ParameterizedTest
    @CsvSource({"0, 2", "30000, 1"})
    void aNewGroupBeginsAtEpochTwo(String delayMs, int memberEpoch, BrokerProcess broker) throws IOException {
        var group = TestTopics.uniqueName("app");
        TestTopics.setGroupConfig(broker, group, "streams.initial.rebalance.delay.ms", delayMs);
        try (var rpc = RawConnection.connect(broker)) {
            var member = new RawStreamsMember(rpc, group, TestTopics.create(broker, "in", 1));
            assertEquals(memberEpoch, member.heartbeat().memberEpoch());
            var described = describe(rpc, group);
            assertEquals(List.of(2, memberEpoch), List.of(described.groupEpoch(), described.assignmentEpoch()));
        }
    }

    @Test
    @MillraceOnly("uses millrace acl")
    void topicsAreCreatedAndShownWithTheRightsOfTheClient() throws IOException {
        var settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                // The member sends no heartbeats while commands run.
                "group.streams.session.timeout.ms",
                "600000",
                "group.streams.max.session.timeout.ms",
                "600000",
                "group.streams.initial.rebalance.delay.ms",
                "0");
        try (var broker = BrokerProcess.start(settings);
                var rpc = RawConnection.connect(broker)) {
            var source = TestTopics.create(broker, "in", 1);
            var member = new RawStreamsMember(rpc, "app", source);
            // A resource with an ACL allows only what its ACLs allow.
            Millrace.run(broker.bootstrap(), "acl", "allow", "ANONYMOUS", "alter", "cluster");
            Millrace.run(broker.bootstrap(), "acl", "allow", "ANONYMOUS", "describe", "topic", member.changelog());
            var detail = member.heartbeat().status().getFirst().statusDetail();
            assertTrue(detail.contains("app-changelog cannot be created"), detail);
            assertTrue(Millrace.run(broker.bootstrap(), "group", "describe", "app")
                    .contains("missing      topic app-changelog"));
            var why = HttpApi.of(broker).get("consumer-groups/app/why").toString();
            assertTrue(why.contains("a topic is missing"), why);

            Millrace.run(broker.bootstrap(), "acl", "allow", "ANONYMOUS", "streams", "app");
            member.awaitTasks();

            Millrace.run(broker.bootstrap(), "acl", "allow", "other", "describe", "topic", source);
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, code(member, member.request(0)));
            assertEquals(
                    Errors.TOPIC_AUTHORIZATION_FAILED.code(),
                    describe(rpc, "app").errorCode());
        }
    }

    private static Errors code(RawStreamsMember member, StreamsGroupHeartbeatRequestData request) {
        return Errors.forCode(member.send(0, request).errorCode());
    }

    private static StreamsGroupDescribeResponseData.DescribedGroup describe(RawConnection rpc, String group)
            throws IOException {
        StreamsGroupDescribeResponseData response = rpc.call(
                ApiKeys.STREAMS_GROUP_DESCRIBE,
                1,
                new StreamsGroupDescribeRequestData()
                        .setGroupIds(List.of(group))
                        .setIncludeTopologyDescription(true));
        return response.groups().getFirst();
    }
}
